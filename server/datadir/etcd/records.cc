#include "server/datadir/etcd/records.h"

#include <algorithm>
#include <utility>

#include "common/byte_order.h"
#include "common/crc32c.h"
#include "common/text/hex.h"
#include "common/wire.h"

namespace quorate::datadir::etcd {
namespace {

// The fields of etcd's walpb.Record, which proto/ leaves out.
enum RecordField : std::uint32_t { kRecordType = 1, kRecordChecksum = 2, kRecordData = 3 };

constexpr std::size_t kNameDigits = 16;
constexpr std::uint64_t kLengthBytes = 8;
constexpr std::uint64_t kLengthMask = (std::uint64_t{1} << 56) - 1;
constexpr std::uint64_t kPadded = 0x80;
constexpr std::uint64_t kSectorBytes = 512;
constexpr std::uint64_t kWindowBytes = 1 << 20;

std::uint64_t padding_for(std::uint64_t record_bytes) {
  return (kLengthBytes - record_bytes % kLengthBytes) % kLengthBytes;
}

std::uint64_t length_word(std::uint64_t record_bytes) {
  const std::uint64_t padding = padding_for(record_bytes);
  return record_bytes | (padding == 0 ? 0 : (kPadded | padding) << 56);
}

std::optional<Record> parse_record(std::string_view bytes) {
  Record record;
  std::uint64_t type = 0;
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    if (field->number == kRecordType) type = field->value;
    if (field->number == kRecordChecksum)
      record.checksum = static_cast<std::uint32_t>(field->value);
    if (field->number == kRecordData) record.data = field->bytes;
  }
  record.type = static_cast<RecordType>(type);
  const bool is_known = type != 0 && type <= static_cast<std::uint64_t>(RecordType::snapshot);
  // Only a checksum record is empty. Another one would pass any test of its checksum.
  const bool has_fitting_data = record.data.empty() == (record.type == RecordType::checksum);
  if (!reader.is_valid() || !is_known || !has_fitting_data) return {};
  return record;
}

// True if the bytes, which lie at `offset` of their file, have only zeros in some sector. etcd
// writes into zeros, so a write that did not reach all of its sectors looks like this.
bool has_empty_sector(std::string_view bytes, std::uint64_t offset) {
  while (!bytes.empty()) {
    const std::string_view sector = bytes.substr(0, kSectorBytes - offset % kSectorBytes);
    if (sector.find_first_not_of('\0') == std::string_view::npos) return true;
    bytes.remove_prefix(sector.size());
    offset += sector.size();
  }
  return false;
}

}  // namespace

std::string name_part(std::uint64_t number) {
  const std::string digits = to_hex(number);
  return std::string(kNameDigits - digits.size(), '0') + digits;
}

std::string log_file_name(std::uint64_t sequence, Index first) {
  return name_part(sequence) + "-" + name_part(first.value()) + ".wal";
}

std::optional<std::uint64_t> log_file_sequence(std::string_view name) {
  if (name.size() <= kNameDigits) return {};
  const auto sequence = parse_hex(name.substr(0, kNameDigits));
  const auto first = parse_hex(name.substr(kNameDigits + 1, kNameDigits));
  if (!sequence || !first || name != log_file_name(*sequence, Index{*first})) return {};
  return *sequence;
}

void append_record(RecordType type, std::string_view data, std::uint32_t& checksum,
                   std::string& out) {
  checksum = crc32c(checksum, data);
  const std::size_t begin = out.size();
  out.append(kLengthBytes, '\0');
  wire::append_number(kRecordType, static_cast<std::uint64_t>(type), out);
  wire::append_varint(wire::tag(kRecordChecksum, wire::Type::varint), out);
  wire::append_varint(checksum, out);
  if (!data.empty()) wire::append_bytes(kRecordData, data, out);
  const std::uint64_t record_bytes = out.size() - begin - kLengthBytes;
  put_little_endian(length_word(record_bytes), out.data() + begin);
  out.append(padding_for(record_bytes), '\0');
}

struct RecordReader::Frame {
  enum class Kind : std::uint8_t {
    none,       // zeros, or the end of the file
    cut,        // the file ends within the frame
    no_length,  // etcd never writes these 8 bytes as a length
    whole,
  };
  Kind kind = Kind::none;
  std::string_view bytes{};  // after the length, with the padding
  std::optional<Record> record{};
};

Result<RecordReader> RecordReader::open(Disk& disk, File file,
                                        std::optional<std::uint32_t> checksum) {
  auto opened = disk.open(file.path, Disk::Access::read);
  if (!opened) return opened.error();
  return RecordReader{std::move(*opened), std::move(file), checksum};
}

Error RecordReader::corruption(std::string_view what) const {
  return {Code::data_loss, file_.path.string() + " is corrupt at offset " +
                               std::to_string(offset_) + ": " + std::string{what}};
}

// Requires: the bytes lie within the file.
Result<std::string_view> RecordReader::bytes_at(std::uint64_t offset, std::uint64_t count) {
  if (offset < window_offset_ || offset + count > window_offset_ + window_.size()) {
    window_.resize(std::min(std::max(count, kWindowBytes), file_.bytes - offset));
    window_offset_ = offset;
    const auto read = opened_->read(offset, window_);
    if (!read) return read.error();
    if (*read < window_.size()) {
      return Error{Code::aborted, file_.path.string() + " was changed while it was read"};
    }
  }
  return std::string_view{window_.data() + (offset - window_offset_), count};
}

Result<RecordReader::Frame> RecordReader::frame_at(std::uint64_t offset) {
  const std::uint64_t left = file_.bytes - offset;
  if (left < kLengthBytes) return Frame{left == 0 ? Frame::Kind::none : Frame::Kind::cut};
  const auto length = bytes_at(offset, kLengthBytes);
  if (!length) return length.error();
  const auto word = get_little_endian<std::uint64_t>(length->data());
  if (word == 0) return Frame{Frame::Kind::none};
  const std::uint64_t record_bytes = word & kLengthMask;
  if (word != length_word(record_bytes) || record_bytes > INT32_MAX) {
    return Frame{Frame::Kind::no_length};
  }
  const std::uint64_t padded_bytes = record_bytes + padding_for(record_bytes);
  if (padded_bytes > left - kLengthBytes) return Frame{Frame::Kind::cut};
  const auto bytes = bytes_at(offset + kLengthBytes, padded_bytes);
  if (!bytes) return bytes.error();
  return Frame{Frame::Kind::whole, *bytes, parse_record(bytes->substr(0, record_bytes))};
}

bool RecordReader::continues(const Record& record) const {
  if (offset_ == 0 && record.type != RecordType::checksum) return false;
  return !checksum_ || crc32c(*checksum_, record.data) == record.checksum;
}

Result<std::optional<Record>> RecordReader::next() {
  offset_ = next_;
  const auto frame = frame_at(offset_);
  if (!frame) return frame.error();
  if (!frame->record || !continues(*frame->record)) {
    if (const Status sound = check_end(*frame); !sound) return sound.error();
    return std::optional<Record>{};
  }
  checksum_ = frame->record->checksum;
  next_ += kLengthBytes + frame->bytes.size();
  return frame->record;
}

// The records end at `frame`. Fails unless a clean stop or a crash explains that. If a file other
// than the last ends early, the first checksum of the next file shows it.
Status RecordReader::check_end(const Frame& frame) {
  if (offset_ == 0)
    return corruption("its first record is missing, or does not follow the previous file");
  if (frame.kind == Frame::Kind::none && !file_.is_last) return {};
  if (frame.kind == Frame::Kind::no_length) return corruption("a record has an invalid length");
  const bool can_be_torn =
      frame.kind != Frame::Kind::whole || has_empty_sector(frame.bytes, offset_ + kLengthBytes);
  if (!file_.is_last || !can_be_torn)
    return corruption("a record is truncated, or has a wrong checksum");
  is_torn_ = frame.kind != Frame::Kind::none;
  const auto was_synced = was_synced_later();
  if (!was_synced) return was_synced.error();
  if (*was_synced) return corruption("records are missing there, and later writes follow");
  return {};
}

// A crash can keep any sectors of the last write, so records may follow a torn one. But a write is
// some entries and then at most one hard state, and etcd syncs a write with entries before it
// begins the next. So if an entry, a hard state and a further record follow, then the hole lies in
// data that was durable once. etcd itself would cut the WAL there, and lose acknowledged writes.
Result<bool> RecordReader::was_synced_later() {
  int matched = 0;  // of these three records
  std::uint32_t checksum = 0;
  for (std::uint64_t at = offset_ + kLengthBytes; at + kLengthBytes < file_.bytes;) {
    const auto head = bytes_at(at, kLengthBytes + 1);
    if (!head) return head.error();
    const bool may_be_frame =
        head->back() == static_cast<char>(wire::tag(kRecordType, wire::Type::varint));
    const auto frame = may_be_frame ? frame_at(at) : Result<Frame>{Frame{}};
    if (!frame) return frame.error();
    if (!frame->record) {
      matched = 0;
      at += kLengthBytes;
      continue;
    }
    const Record& record = *frame->record;
    if (crc32c(checksum, record.data) != record.checksum) matched = 0;
    if (matched == 2) return true;
    const bool ends_write = matched == 1 && record.type == RecordType::hard_state;
    matched = ends_write ? 2 : (record.type == RecordType::entry ? 1 : 0);
    checksum = record.checksum;
    at += kLengthBytes + frame->bytes.size();
  }
  return false;
}

}  // namespace quorate::datadir::etcd
