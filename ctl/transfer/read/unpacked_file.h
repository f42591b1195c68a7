// The bytes of a file, decompressed if the file is compressed with gzip or zstd.
#pragma once

#include <cstdint>
#include <string>

#include "common/pack/unpacker.h"
#include "ctl/shell/io/input_file.h"

namespace quorate::ctl::transfer {

class UnpackedFile {
 public:
  explicit UnpackedFile(InputFile& file);  // `file` must outlive this object

  // Appends the next bytes to `out` and returns their number, which is 0 at the end.
  Result<std::size_t> read_more(std::string& out);

  [[nodiscard]] std::uint64_t bytes_read() const { return bytes_read_; }  // of the file itself

 private:
  Status unpack_more();

  InputFile& file_;
  std::uint64_t bytes_read_ = 0;
  std::string packed_;
  std::size_t used_ = 0;  // bytes of `packed_`
  std::string unpacked_;
  pack::Unpacker unpacker_;
  bool is_at_end_ = false;
};

}  // namespace quorate::ctl::transfer
