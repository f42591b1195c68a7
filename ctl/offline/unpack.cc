#include "ctl/offline/unpack.h"

#include <cerrno>
#include <memory>
#include <poll.h>
#include <string>
#include <unistd.h>
#include <vector>
#include <zlib.h>
#include <zstd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"

namespace quorate::ctl::offline {
namespace {

using namespace std::string_view_literals;
using Sink = FunctionRef<Status(std::string_view)>;

constexpr std::size_t kUnpackBytes = 256 * 1024;
constexpr int kGzipWindowBits = 16 + MAX_WBITS;  // 16: with gzip's header and checksum
constexpr int kZstdWindowBitsMax = 31;           // of `zstd --long=31`

// The name of the program that unpacks the stream; empty if it is not compressed.
std::string_view compression_of(std::string_view begin) {
  if (begin.starts_with("\x1f\x8b"sv)) return "gzip";
  if (begin.starts_with("\x28\xb5\x2f\xfd"sv)) return "zstd";
  if (begin.starts_with("\x50\x2a\x4d\x18"sv)) return "zstd";  // a skippable frame, from pzstd
  if (begin.starts_with("\xfd\x37\x7a\x58"sv)) return "xz";
  if (begin.starts_with("\x04\x22\x4d\x18"sv)) return "lz4";
  if (begin.starts_with("BZh")) return "bzip2";
  return {};
}

Error damaged_stream(std::string_view format, std::string_view why) {
  return {Code::data_loss, fmt::format("the {} data is damaged: {}", format, why)};
}

// Reads a descriptor chunk by chunk.
class Chunks {
 public:
  explicit Chunks(int descriptor) : descriptor_{descriptor} {}

  [[nodiscard]] std::string_view current() const { return {buffer_.data(), size_}; }
  // Fills the buffer, unless the stream ends first. After the last chunk, current() is empty.
  Status advance() {
    for (size_ = 0; size_ < buffer_.size() && !has_ended_;) {
      const ssize_t got = ::read(descriptor_, buffer_.data() + size_, buffer_.size() - size_);
      if (got >= 0) {
        size_ += static_cast<std::size_t>(got);
        has_ended_ = got == 0;
      } else if (errno == EAGAIN) {
        pollfd readable{descriptor_, POLLIN, 0};
        (void)::poll(&readable, 1, -1);
      } else if (errno != EINTR) {
        return Error{Code::unavailable, "read: " + go_errno(errno)};
      }
    }
    return {};
  }
  // Calls `take` with the current chunk and all later ones.
  Status for_each(Sink take) {
    while (size_ > 0) {
      if (const Status taken = take(current()); !taken) return taken;
      if (const Status read = advance(); !read) return read;
    }
    return {};
  }

 private:
  int descriptor_;
  std::vector<char> buffer_ = std::vector<char>(kUnpackBytes);
  std::size_t size_ = 0;
  bool has_ended_ = false;
};

// A file may hold several gzip streams, one after the other.
Status unpack_gzip(Chunks& chunks, Sink sink) {
  z_stream stream{};
  if (inflateInit2(&stream, kGzipWindowBits) != Z_OK) return Error{Code::internal, "out of memory"};
  const std::unique_ptr<z_stream, int (*)(z_stream*)> ends{&stream, inflateEnd};
  std::vector<char> out(kUnpackBytes);
  int state = Z_OK;
  const Status read = chunks.for_each([&](std::string_view chunk) -> Status {
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(chunk.data()));
    stream.avail_in = static_cast<uInt>(chunk.size());
    do {
      if (state == Z_STREAM_END) inflateReset(&stream);
      stream.next_out = reinterpret_cast<Bytef*>(out.data());
      stream.avail_out = static_cast<uInt>(out.size());
      state = inflate(&stream, Z_NO_FLUSH);
      if (state != Z_OK && state != Z_STREAM_END && state != Z_BUF_ERROR) {
        return damaged_stream("gzip", stream.msg != nullptr ? stream.msg : zError(state));
      }
      const Status taken = sink({out.data(), out.size() - stream.avail_out});
      if (!taken) return taken;
    } while (stream.avail_in > 0 || (stream.avail_out == 0 && state != Z_STREAM_END));
    return {};
  });
  if (!read || state == Z_STREAM_END) return read;
  return damaged_stream("gzip", "its end is missing");
}

Status unpack_zstd(Chunks& chunks, Sink sink) {
  const std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context{ZSTD_createDCtx(),
                                                                        ZSTD_freeDCtx};
  if (!context) return Error{Code::internal, "out of memory"};
  ZSTD_DCtx_setParameter(context.get(), ZSTD_d_windowLogMax, kZstdWindowBitsMax);
  std::vector<char> space(kUnpackBytes);
  std::size_t left_of_frame = 0;
  const Status read = chunks.for_each([&](std::string_view chunk) -> Status {
    ZSTD_inBuffer in{chunk.data(), chunk.size(), 0};
    for (bool has_more = true; has_more;) {
      ZSTD_outBuffer out{space.data(), space.size(), 0};
      left_of_frame = ZSTD_decompressStream(context.get(), &out, &in);
      if (ZSTD_isError(left_of_frame) != 0) {
        return damaged_stream("zstd", ZSTD_getErrorName(left_of_frame));
      }
      if (const Status taken = sink({space.data(), out.pos}); !taken) return taken;
      has_more = in.pos < in.size || (out.pos == out.size && left_of_frame != 0);
    }
    return {};
  });
  if (!read || left_of_frame == 0) return read;
  return damaged_stream("zstd", "its end is missing");
}

}  // namespace

bool is_compressed(std::string_view begin) {
  return !compression_of(begin).empty();
}

Status unpack(int descriptor, Sink sink) {
  Chunks chunks{descriptor};
  if (const Status read = chunks.advance(); !read) return read;
  const std::string_view format = compression_of(chunks.current());
  if (format.empty()) return chunks.for_each(sink);
  if (format == "gzip") return unpack_gzip(chunks, sink);
  if (format == "zstd") return unpack_zstd(chunks, sink);
  return Error{Code::invalid_argument,
               fmt::format("it is compressed with {0}: pipe it through `{0} -dc`, and give - as "
                           "the file's name",
                           format)};
}

}  // namespace quorate::ctl::offline
