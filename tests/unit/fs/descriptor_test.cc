#include "common/fs/descriptor.h"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <thread>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;

TEST_CASE("a descriptor is closed once, by its last owner, and not passed to other programs") {
  Descriptor owner = Descriptor::open("/dev/null", O_RDONLY);
  const int replaced = owner.get();
  CHECK(::fcntl(replaced, F_GETFD) == FD_CLOEXEC);
  {
    Descriptor first = Descriptor::open("/dev/null", O_RDONLY);
    Descriptor second{std::move(first)};
    owner = std::move(second);
  }
  const int kept = owner.get();
  CHECK(::fcntl(replaced, F_GETFD) == -1);
  CHECK(::fcntl(kept, F_GETFD) == FD_CLOEXEC);
  owner.close();
  CHECK_FALSE(owner.is_open());
  CHECK(::fcntl(kept, F_GETFD) == -1);
}

TEST_CASE("a close that fails keeps the cause of an earlier failure") {
  Descriptor invalid{1'000'000'000};
  errno = ENOSPC;
  invalid.close();
  const int error = errno;
  CHECK(error == ENOSPC);
}

TEST_CASE("reads and writes at an offset are whole, except at the end of the file") {
  const TempDir dir;
  const Descriptor file = Descriptor::open(dir.file("f"), O_RDWR | O_CREAT);
  REQUIRE(write_all(file.get(), "abcdef"));
  REQUIRE(write_all_at(file.get(), 4, "WXYZ"));
  std::string read(6, '.');
  CHECK(read_all_at(file.get(), 1, read) == 6);
  CHECK(read == "bcdWXY");
  CHECK(read_all_at(file.get(), 6, read) == 2);
  CHECK(read == "YZdWXY");
}

TEST_CASE("a read or write that fails leaves its cause in errno") {
  const Descriptor full = Descriptor::open("/dev/full", O_WRONLY);
  const auto cause = [](bool is_done) { return is_done ? 0 : errno; };
  std::string read(1, '.');
  CHECK(cause(write_all(full.get(), "a")) == ENOSPC);
  CHECK(cause(read_all_at(full.get(), 0, read).has_value()) == EBADF);
  CHECK(cause(write_all_at(full.get(), 0, "a")) == ENOSPC);
}

TEST_CASE("a write waits for the reader of a non-blocking pipe") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const Descriptor from{ends[0]};
  Descriptor to{ends[1]};
  REQUIRE(::fcntl(to.get(), F_SETFL, O_NONBLOCK) == 0);
  std::string sent;
  for (int i = 0; i < 100'000; ++i) sent += std::to_string(i);
  std::string received;
  std::thread reader{[&] {
    std::array<char, 1000> buffer;
    for (ssize_t size; (size = ::read(from.get(), buffer.data(), buffer.size())) > 0;) {
      received.append(buffer.data(), static_cast<std::size_t>(size));
    }
  }};
  CHECK(write_all(to.get(), sent));
  to.close();
  reader.join();
  CHECK(received == sent);
}

TEST_CASE("syncing a directory fails for any other kind of file") {
  const TempDir dir;
  REQUIRE(Descriptor::open(dir.file("f"), O_WRONLY | O_CREAT).is_open());
  CHECK(sync_directory(dir.path()) == DirectorySync::done);
  const DirectorySync of_file = sync_directory(dir.file("f"));
  const int error = errno;
  CHECK(of_file == DirectorySync::open_failed);
  CHECK(error == ENOTDIR);
}
