#include "server/net/http2/field_cutter.h"

#include <nghttp2/nghttp2.h>

namespace quorate::net {
namespace {

constexpr std::size_t kFrameHeadBytes = 9;
constexpr std::size_t kFrameBytesMax = 16 * 1024;
constexpr std::size_t kBlockBytesMax = 1024 * 1024;

// ---- A frame's head (RFC 9113 §4.1): length 3, type 1, flags 1, stream 4

std::uint8_t byte_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint8_t>(bytes[at]);
}
std::size_t length_of(std::string_view head) {
  return std::size_t{byte_at(head, 0)} << 16 | std::size_t{byte_at(head, 1)} << 8 |
         byte_at(head, 2);
}
bool has_flags(std::string_view head, unsigned flags) {
  return (byte_at(head, 4) & flags) != 0;
}
// Blocks with padding or priority are left alone: gRPC's clients send neither.
bool begins_block(std::string_view head) {
  return byte_at(head, 3) == NGHTTP2_HEADERS &&
         !has_flags(head, NGHTTP2_FLAG_END_HEADERS | NGHTTP2_FLAG_PADDED | NGHTTP2_FLAG_PRIORITY);
}
void append_frame(std::uint8_t type, unsigned flags, std::string_view stream,
                  std::string_view payload, std::string& out) {
  for (const int shift : {16, 8, 0}) out.push_back(static_cast<char>(payload.size() >> shift));
  out.push_back(static_cast<char>(type));
  out.push_back(static_cast<char>(flags));
  out.append(stream).append(payload);
}

// ---- A header block

// Reads fields only to find their lengths (RFC 7541 §6). Malformed input stays unchanged.
//
// HPACK's dynamic table stays consistent: a field of more than 4096 bytes empties the table (§4.4),
// and both the original field and the cut field are longer than that.
class Block {
 public:
  explicit Block(std::string_view fields) : in_{fields} {}

  std::string cut() {
    while (at_ < in_.size()) {
      const std::uint8_t first = byte_at(in_, at_);
      if ((first & 0x80) != 0) {
        number(7);  // a field of the table
      } else if ((first & 0xe0) == 0x20) {
        number(5);  // the table's size
      } else {
        if (number((first & 0x40) != 0 ? 6 : 4) == 0) text();  // the name
        text();
      }
    }
    return std::move(out_.append(in_.substr(copied_)));
  }

 private:
  // An integer (§5.1) that begins in the low `bits` of the next byte.
  std::size_t number(unsigned bits) {
    if (at_ == in_.size()) return 0;
    const std::size_t most = (std::size_t{1} << bits) - 1;
    std::size_t value = byte_at(in_, at_++) & most;
    if (value < most) return value;
    for (unsigned shift = 0; shift <= 28 && at_ < in_.size(); shift += 7) {
      const std::uint8_t byte = byte_at(in_, at_++);
      value += std::size_t{byte & 0x7fU} << shift;
      if ((byte & 0x80) == 0) break;
    }
    return value;
  }
  // A string literal (§5.2).
  void text() {
    const std::size_t begin = at_;
    const std::size_t size = number(7);
    if (size > in_.size() - at_) {
      at_ = in_.size();
      return;
    }
    if (size > FieldCutter::kTextBytesMax) {
      constexpr std::string_view kLength = "\x7f\x81\xff\x03";  // 65536, not in Huffman's code
      out_.append(in_.substr(copied_, begin - copied_)).append(kLength);
      out_.append(in_.substr(at_, FieldCutter::kTextBytesMax));
      copied_ = at_ + size;
    }
    at_ += size;
  }

  std::string_view in_;
  std::size_t at_ = 0;
  std::size_t copied_ = 0;  // bytes of the input that the output already covers
  std::string out_;
};

}  // namespace

bool FieldCutter::put(std::string_view bytes, Reader nghttp2) {
  std::size_t at = 0;
  std::size_t done = 0;  // the bytes before this offset were passed on or buffered
  const auto hand_on = [&] {
    if (at > done) nghttp2(bytes.substr(done, at - done));
  };
  while (at < bytes.size()) {
    if (left_ > 0) {
      const std::string_view part = bytes.substr(at, left_);
      at += part.size();
      left_ -= part.size();
      if (is_gathering()) {
        block_ += part;
        done = at;
        if (block_.size() > kBlockBytesMax) return false;
      }
    } else {
      const std::string_view part = bytes.substr(at, kFrameHeadBytes - head_.size());
      const bool is_whole = part.size() == kFrameHeadBytes;
      head_ += part;
      const bool is_of_block =
          is_gathering() || (head_.size() == kFrameHeadBytes && begins_block(head_));
      if (is_whole && !is_of_block) {
        at += part.size();
      } else {
        hand_on();
        at += part.size();
        done = at;
        if (head_.size() < kFrameHeadBytes) return true;
        if (!is_of_block) nghttp2(head_);
        if (is_of_block && !begin_frame_of_block()) return false;
      }
      left_ = length_of(head_);
      head_.clear();
    }
    if (left_ == 0 && is_gathering() && is_last_) end_block(nghttp2);
  }
  hand_on();
  return true;
}

bool FieldCutter::begin_frame_of_block() {
  if (!is_gathering()) {
    block_head_ = head_;
    is_last_ = false;
    return true;
  }
  is_last_ = has_flags(head_, NGHTTP2_FLAG_END_HEADERS);
  return byte_at(head_, 3) == NGHTTP2_CONTINUATION && head_.substr(5) == block_head_.substr(5);
}

void FieldCutter::end_block(Reader nghttp2) {
  const std::string fields = Block{block_}.cut();
  std::string frames;
  std::uint8_t type = NGHTTP2_HEADERS;
  unsigned flags = byte_at(block_head_, 4);
  std::string_view rest{fields};
  do {
    const std::string_view chunk = rest.substr(0, kFrameBytesMax);
    rest.remove_prefix(chunk.size());
    if (rest.empty()) flags |= NGHTTP2_FLAG_END_HEADERS;
    append_frame(type, flags, block_head_.substr(5), chunk, frames);
    type = NGHTTP2_CONTINUATION;
    flags = 0;
  } while (!rest.empty());
  block_head_ = {};
  block_ = {};
  nghttp2(frames);
}

}  // namespace quorate::net
