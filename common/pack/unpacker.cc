#include "common/pack/unpacker.h"

#include "common/pack/gzip_stream.h"
#include "common/pack/zstd_stream.h"

namespace quorate::pack {
namespace {

// Text may begin with "BZh" too. After the block size comes the magic of a block, or of the end.
bool is_bzip2(std::string_view begin) {
  if (!begin.starts_with("BZh") || begin.size() < 10) return false;
  return begin.substr(4, 6) == "1AY&SY" || begin.substr(4, 6) == "\x17\x72\x45\x38\x50\x90";
}

std::string unpacking_advice(const std::string& format) {
  if (format == "age" || format == "armor") return "it is encrypted: pipe it through `age -d`";
  const std::string command = format == "zip" ? "funzip" : format + " -dc";
  return "it is compressed with " + format + ": pipe it through `" + command + "`";
}

}  // namespace

std::string format_of(std::string_view begin) {
  if (begin.starts_with("\x1f\x8b")) return "gzip";
  if (begin.starts_with("\x28\xb5\x2f\xfd")) return "zstd";
  if (begin.starts_with("\x50\x2a\x4d\x18")) return "zstd";  // a skippable frame, from pzstd
  if (begin.starts_with("\xfd\x37\x7a\x58")) return "xz";
  if (begin.starts_with("\x04\x22\x4d\x18")) return "lz4";
  if (is_bzip2(begin)) return "bzip2";
  if (begin.starts_with("PK\x03\x04")) return "zip";
  if (begin.starts_with(kAgeMagic)) return "age";
  if (begin.starts_with("-----BEGIN AGE")) return "armor";
  return {};
}

bool is_packed(std::string_view begin) {
  return !format_of(begin).empty();
}

Status Unpacker::add(std::string_view bytes) {
  if (bytes.empty()) return {};
  if (add_) return add_(bytes);
  begin_ += bytes;
  return begin_.size() < kMagicBytes ? Status{} : choose();
}

Status Unpacker::finish() {
  Status status = add_ ? Status{} : choose();
  if (status && finish_) status = finish_();
  return status && inner_ ? inner_->finish() : status;
}

// The two functions share the decoder.
template <class Decoder>
void Unpacker::use(const std::shared_ptr<Decoder>& decoder) {
  add_ = [decoder](std::string_view bytes) { return decoder->add(bytes); };
  finish_ = [decoder] { return decoder->finish(); };
}

Status Unpacker::choose() {
  const std::string format = format_of(begin_);
  if (format.empty()) {
    add_ = sink_;
  } else if (format == "gzip") {
    use(std::make_shared<Gunzip>(sink_));
  } else if (format == "zstd") {
    use(std::make_shared<Decompressor>(sink_));
  } else if (format == "age" && identities_ != nullptr) {
    inner_ = std::make_unique<Unpacker>(nullptr, sink_);
    use(std::make_shared<Decryptor>(*identities_,
                                    [this](std::string_view bytes) { return inner_->add(bytes); }));
  } else {
    return Error{Code::invalid_argument, unpacking_advice(format) + ", and use - as the file name"};
  }
  return add_(std::exchange(begin_, {}));
}

}  // namespace quorate::pack
