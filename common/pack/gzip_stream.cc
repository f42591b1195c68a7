#include "common/pack/gzip_stream.h"

#include <array>
#include <span>
#include <utility>
#include <zlib.h>

#include "common/ensure.h"

namespace quorate::pack {
namespace {

constexpr std::size_t kGzipBufferBytes = 64 * 1024;
constexpr int kGzipWindowBits = 16 + MAX_WBITS;  // 16: with gzip's header and checksum
constexpr int kGzipMemoryLevel = 8;              // zlib's default

Error corrupt_gzip(const std::string& why) {
  return {Code::data_loss, "the gzip data is corrupt: " + why};
}

void set_zlib_input(z_stream& stream, std::string_view bytes) {
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream.avail_in = static_cast<uInt>(bytes.size());
}

void set_zlib_output(z_stream& stream, std::span<char> buffer) {
  stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
  stream.avail_out = static_cast<uInt>(buffer.size());
}

}  // namespace

Gzip::Gzip(Sink sink)
    : sink_{std::move(sink)}, stream_{std::make_unique<z_stream>()}, buffer_(kGzipBufferBytes, 0) {
  ENSURE(deflateInit2(stream_.get(), Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipWindowBits,
                      kGzipMemoryLevel, Z_DEFAULT_STRATEGY) == Z_OK);
}

Gzip::~Gzip() {
  deflateEnd(stream_.get());
}

Status Gzip::compress(std::string_view bytes, Step step) {
  set_zlib_input(*stream_, bytes);
  do {
    set_zlib_output(*stream_, buffer_);
    ENSURE(deflate(stream_.get(), step == Step::last ? Z_FINISH : Z_NO_FLUSH) != Z_STREAM_ERROR);
    Status taken = sink_({buffer_.data(), buffer_.size() - stream_->avail_out});
    if (!taken) return taken;
  } while (stream_->avail_out == 0);
  return {};
}

Gunzip::Gunzip(Sink sink) : sink_{std::move(sink)}, stream_{std::make_unique<z_stream>()} {
  ENSURE(inflateInit2(stream_.get(), kGzipWindowBits) == Z_OK);
}

Gunzip::~Gunzip() {
  inflateEnd(stream_.get());
}

Status Gunzip::add(std::string_view bytes) {
  // Each compressed gRPC request has a Gunzip of its own, so the buffer is not cleared.
  std::array<char, kGzipBufferBytes> buffer;
  set_zlib_input(*stream_, bytes);
  do {
    if (is_at_end_) inflateReset(stream_.get());
    set_zlib_output(*stream_, buffer);
    const int state = inflate(stream_.get(), Z_NO_FLUSH);
    is_at_end_ = state == Z_STREAM_END;
    if (state == Z_MEM_ERROR) return Error{Code::resource_exhausted, "out of memory"};
    if (state != Z_OK && state != Z_BUF_ERROR && !is_at_end_) {
      return corrupt_gzip(stream_->msg != nullptr ? stream_->msg : zError(state));
    }
    Status taken = sink_({buffer.data(), buffer.size() - stream_->avail_out});
    if (!taken) return taken;
  } while (stream_->avail_in > 0 || (stream_->avail_out == 0 && !is_at_end_));
  return {};
}

Status Gunzip::finish() const {
  return is_at_end_ ? Status{} : corrupt_gzip("it is truncated");
}

}  // namespace quorate::pack
