#include "ctl/transfer/read/unpacked_file.h"

#include <string_view>

namespace quorate::ctl::transfer {
namespace {

// Four bytes of zstd can stand for 128 KiB, so a chunk grows to 8 MiB at most.
constexpr std::size_t kPackedChunkBytes = 256;

}  // namespace

UnpackedFile::UnpackedFile(InputFile& file)
    : file_{file}, unpacker_{nullptr, [this](std::string_view bytes) {
                               unpacked_ += bytes;
                               return Status{};
                             }} {}

Result<std::size_t> UnpackedFile::read_more(std::string& out) {
  unpacked_.clear();
  while (unpacked_.empty() && !is_at_end_) {
    if (const Status unpacked = unpack_more(); !unpacked) return unpacked.error();
  }
  out += unpacked_;
  return unpacked_.size();
}

Status UnpackedFile::unpack_more() {
  if (used_ == packed_.size()) {
    packed_.clear();
    used_ = 0;
    const auto size = file_.read_more(packed_);
    if (!size) return size.error();
    bytes_read_ += *size;
    is_at_end_ = *size == 0;
  }
  const std::string_view chunk = std::string_view{packed_}.substr(used_, kPackedChunkBytes);
  used_ += chunk.size();
  const Status unpacked = is_at_end_ ? unpacker_.finish() : unpacker_.add(chunk);
  return unpacked ? unpacked : Error{Code::invalid_argument, unpacked.error().message};
}

}  // namespace quorate::ctl::transfer
