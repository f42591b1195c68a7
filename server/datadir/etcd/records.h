// The records in the files of etcd's WAL, as etcd 3.4 to 3.7 write them.
//
//   SEQUENCE-INDEX.wal = FRAME... zeros       both numbers have 16 hexadecimal digits
//   FRAME  = | length: 8 bytes, little-endian | record | up to 7 zeros, to a multiple of 8 |
//            the length's top byte is 0x80 + the number of zeros, if there are any
//   record = protobuf: 1 type, 2 checksum, 3 data
//
// The checksum is the CRC-32C of the data of all records so far, across files. Each file begins
// with a record of the type `checksum`, which repeats the value at the end of the file before.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/fs/disk.h"
#include "common/id.h"
#include "common/result.h"

namespace quorate::datadir::etcd {

enum class RecordType : std::uint8_t { identity = 1, entry, hard_state, checksum, snapshot };

struct Record {
  RecordType type = RecordType::checksum;
  std::uint32_t checksum = 0;
  std::string_view data;
};

// 16 hexadecimal digits, as in the names of all of etcd's files.
[[nodiscard]] std::string name_part(std::uint64_t number);
[[nodiscard]] std::string log_file_name(std::uint64_t sequence, Index first);
// Nothing unless this is the name of a file of etcd's WAL.
[[nodiscard]] std::optional<std::uint64_t> log_file_sequence(std::string_view name);

// Appends one frame to `out`, and updates `checksum`.
void append_record(RecordType type, std::string_view data, std::uint32_t& checksum,
                   std::string& out);

// Reads one file from its beginning. It holds one megabyte, or the largest record.
class RecordReader {
 public:
  struct File {
    std::filesystem::path path;
    std::uint64_t bytes = 0;
    bool is_last = false;  // only the last file can end with a torn write
  };
  // `checksum` is the value at the end of the file before, if that file was read.
  static Result<RecordReader> open(Disk& disk, File file, std::optional<std::uint32_t> checksum);

  // The next record, valid until the next call. Nothing at the end of the file, and at a write that
  // a crash has torn. Any other corruption gives Code::data_loss.
  Result<std::optional<Record>> next();

  [[nodiscard]] std::optional<std::uint32_t> checksum() const { return checksum_; }
  [[nodiscard]] bool is_torn() const { return is_torn_; }
  // An error about the record that was read last.
  [[nodiscard]] Error corruption(std::string_view what) const;

 private:
  struct Frame;

  RecordReader(std::unique_ptr<DiskFile> opened, File file, std::optional<std::uint32_t> checksum)
      : opened_{std::move(opened)}, file_{std::move(file)}, checksum_{checksum} {}
  Result<std::string_view> bytes_at(std::uint64_t offset, std::uint64_t count);
  Result<Frame> frame_at(std::uint64_t offset);
  [[nodiscard]] bool continues(const Record& record) const;
  Status check_end(const Frame& frame);
  Result<bool> was_synced_later();

  std::unique_ptr<DiskFile> opened_;
  File file_;
  std::optional<std::uint32_t> checksum_;
  std::uint64_t offset_ = 0;  // of the frame that was read last
  std::uint64_t next_ = 0;
  std::string window_;  // the file's bytes from window_offset_ on
  std::uint64_t window_offset_ = 0;
  bool is_torn_ = false;
};

}  // namespace quorate::datadir::etcd
