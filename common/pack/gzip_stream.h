// Streams in the format of gzip (RFC 1952).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/pack/sink.h"

struct z_stream_s;

namespace quorate::pack {

class Gzip {
 public:
  explicit Gzip(Sink sink);
  ~Gzip();

  Status add(std::string_view bytes) { return compress(bytes, Step::more); }
  Status finish() { return compress({}, Step::last); }

 private:
  enum class Step : bool { more, last };
  Status compress(std::string_view bytes, Step step);

  Sink sink_;
  std::unique_ptr<z_stream_s> stream_;
  std::string buffer_;
};

// Reads any number of streams, one after the other. Code::data_loss: a stream is corrupt.
class Gunzip {
 public:
  explicit Gunzip(Sink sink);
  ~Gunzip();

  Status add(std::string_view bytes);
  Status finish() const;

 private:
  Sink sink_;
  std::unique_ptr<z_stream_s> stream_;
  bool is_at_end_ = false;  // of a stream
};

}  // namespace quorate::pack
