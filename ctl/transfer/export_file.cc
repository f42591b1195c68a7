#include "ctl/transfer/export_file.h"

#include <utility>

#include "common/text/utf8.h"

namespace quorate::ctl::transfer {
namespace {

std::string as_utf16(std::string_view text, Encoding encoding) {
  std::string bytes;
  const auto add_unit = [&](char32_t unit) {
    bytes += static_cast<char>(encoding == Encoding::utf16_big ? unit >> 8 : unit);
    bytes += static_cast<char>(encoding == Encoding::utf16_big ? unit : unit >> 8);
  };
  for (; !text.empty(); text.remove_prefix(utf8_length(text))) {
    const char32_t code = utf8_character(text);
    if (code > 0xffff) add_unit(0xd7c0 + (code >> 10));
    add_unit(code > 0xffff ? 0xdc00 + (code & 0x3ff) : code);
  }
  return bytes;
}

}  // namespace

ExportFile::ExportFile(PartFile file, Compression compression, Encoding encoding)
    : file_{std::move(file)}, encoding_{encoding}, needs_mark_{encoding != Encoding::utf8} {
  const auto sink = [this](std::string_view bytes) { return file_.append(bytes); };
  if (compression == Compression::gzip) gzip_.emplace(sink);
  if (compression == Compression::zstd) zstd_.emplace(sink);
}

Status ExportFile::append(std::string_view text) {
  if (gzip_) return gzip_->add(text);
  if (zstd_) return zstd_->add(text);
  if (std::exchange(needs_mark_, false)) return append("\uFEFF" + std::string{text});
  const bool is_utf16 = encoding_ == Encoding::utf16_little || encoding_ == Encoding::utf16_big;
  return is_utf16 ? file_.append(as_utf16(text, encoding_)) : file_.append(text);
}

Status ExportFile::finish() {
  const Status ended = gzip_ ? gzip_->finish() : zstd_ ? zstd_->finish() : Status{};
  return ended ? file_.finish() : ended;
}

}  // namespace quorate::ctl::transfer
