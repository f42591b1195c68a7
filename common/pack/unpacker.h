// Reads a stream that may be compressed with gzip or zstd, and then encrypted with age.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/pack/age.h"
#include "common/pack/sink.h"

namespace quorate::pack {

inline constexpr std::size_t kMagicBytes = kAgeMagic.size();

// True if a stream that begins with these kMagicBytes is encrypted, or compressed in any well-known
// format.
[[nodiscard]] bool is_packed(std::string_view begin);
// The name of the program that unpacks the stream; empty if it is not packed.
[[nodiscard]] std::string format_of(std::string_view begin);

// Chooses the decoder by the first bytes, and passes on a stream that is not packed. A packed
// stream that is corrupt or cut off is an error.
class Unpacker {
 public:
  // `identities` must outlive the unpacker. If it is null, an encrypted stream is refused.
  Unpacker(const std::vector<Identity>* identities, Sink sink)
      : identities_{identities}, sink_{std::move(sink)} {}
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;

  Status add(std::string_view bytes);
  Status finish();

 private:
  template <class Decoder>
  void use(const std::shared_ptr<Decoder>& decoder);
  Status choose();

  const std::vector<Identity>* identities_;
  Sink sink_;
  std::string begin_;
  Sink add_;
  std::function<Status()> finish_;
  std::unique_ptr<Unpacker> inner_;
};

}  // namespace quorate::pack
