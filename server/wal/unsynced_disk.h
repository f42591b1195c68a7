// A disk that skips all syncs, for --unsafe-no-fsync. The WAL then survives a crash of the process,
// but not a crash of the machine.
#pragma once

#include <utility>

#include "common/fs/disk.h"

namespace quorate::wal {

class UnsyncedDisk final : public Disk {
 public:
  explicit UnsyncedDisk(Disk& disk) : disk_{disk} {}

  Result<std::unique_ptr<DiskFile>> open(const std::filesystem::path& path,
                                         Access access) override {
    auto file = disk_.open(path, access);
    if (!file) return file.error();
    return std::unique_ptr<DiskFile>{std::make_unique<File>(std::move(*file))};
  }
  Result<std::vector<DirItem>> list(const std::filesystem::path& dir) override {
    return disk_.list(dir);
  }
  Status make_dir(const std::filesystem::path& dir) override { return disk_.make_dir(dir); }
  Status rename(const std::filesystem::path& from, const std::filesystem::path& to) override {
    return disk_.rename(from, to);
  }
  Status remove(const std::filesystem::path& path) override { return disk_.remove(path); }
  Status sync_dir(const std::filesystem::path&) override { return {}; }
  Result<std::unique_ptr<DiskLock>> lock(const std::filesystem::path& path) override {
    return disk_.lock(path);
  }

 private:
  class File final : public DiskFile {
   public:
    explicit File(std::unique_ptr<DiskFile> file) : file_{std::move(file)} {}
    Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
      return file_->read(offset, into);
    }
    Status write(std::uint64_t offset, std::string_view bytes) override {
      return file_->write(offset, bytes);
    }
    Status sync() override { return {}; }
    Status allocate(std::uint64_t bytes) override { return file_->allocate(bytes); }
    [[nodiscard]] std::size_t block_bytes() const override { return file_->block_bytes(); }

   private:
    std::unique_ptr<DiskFile> file_;
  };

  Disk& disk_;
};

}  // namespace quorate::wal
