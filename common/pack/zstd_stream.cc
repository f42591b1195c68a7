#include "common/pack/zstd_stream.h"

#include <utility>
#include <zstd.h>
#include <zstd_errors.h>

namespace quorate::pack {
namespace {

constexpr std::size_t kZstdBufferBytes = 256 * 1024;
constexpr int kLevel = 1;           // a server compresses while it serves clients
constexpr int kWindowBitsMax = 31;  // of `zstd --long=31`

Error corrupt_zstd(const std::string& why) {
  return {Code::data_loss, "the zstd data is corrupt: " + why};
}

}  // namespace

Compressor::Compressor(Sink sink)
    : sink_{std::move(sink)},
      context_{ZSTD_createCCtx(), ZSTD_freeCCtx},
      buffer_(kZstdBufferBytes, '\0') {
  ENSURE(context_ != nullptr);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, kLevel);
  ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
}

Status Compressor::compress(std::string_view bytes, Step step) {
  ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
  for (bool has_more = true; has_more;) {
    ZSTD_outBuffer out{buffer_.data(), buffer_.size(), 0};
    const std::size_t left = ZSTD_compressStream2(
        context_.get(), &out, &in, step == Step::last ? ZSTD_e_end : ZSTD_e_continue);
    if (ZSTD_isError(left) != 0) {
      return Error{Code::internal, std::string{"zstd failed: "} + ZSTD_getErrorName(left)};
    }
    if (out.pos > 0) {
      if (Status taken = sink_({buffer_.data(), out.pos}); !taken) return taken;
    }
    has_more = step == Step::last ? left > 0 : in.pos < in.size;
  }
  return {};
}

Decompressor::Decompressor(Sink sink)
    : sink_{std::move(sink)},
      context_{ZSTD_createDCtx(), ZSTD_freeDCtx},
      buffer_(kZstdBufferBytes, '\0') {
  ENSURE(context_ != nullptr);
  ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kWindowBitsMax);
}

Status Decompressor::add(std::string_view bytes) {
  ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
  for (bool has_more = !bytes.empty(); has_more;) {
    ZSTD_outBuffer out{buffer_.data(), buffer_.size(), 0};
    const std::size_t left = ZSTD_decompressStream(context_.get(), &out, &in);
    if (ZSTD_getErrorCode(left) == ZSTD_error_memory_allocation) {
      return Error{Code::resource_exhausted, "out of memory"};
    }
    if (ZSTD_isError(left) != 0) return corrupt_zstd(ZSTD_getErrorName(left));
    is_at_end_ = left == 0;
    if (Status taken = sink_({buffer_.data(), out.pos}); !taken) return taken;
    has_more = in.pos < in.size || (out.pos == out.size && !is_at_end_);
  }
  return {};
}

Status Decompressor::finish() const {
  return is_at_end_ ? Status{} : corrupt_zstd("it is truncated");
}

}  // namespace quorate::pack
