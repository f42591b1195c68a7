#include "common/log/line_writer.h"

#include <array>
#include <csignal>
#include <fcntl.h>
#include <fstream>
#include <sstream>
#include <sys/resource.h>
#include <thread>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;

TEST_CASE("a non-blocking pipe gets lines whole, however slowly they are read") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe2(ends.data(), O_NONBLOCK) == 0);
  const std::string line = std::string(300'000, 'x') + '\n';
  std::string read;
  std::thread reader{[&] {
    std::array<char, 1000> buffer;
    ::fcntl(ends[0], F_SETFL, 0);
    for (ssize_t size; (size = ::read(ends[0], buffer.data(), buffer.size())) > 0;) {
      read.append(buffer.data(), static_cast<std::size_t>(size));
    }
  }};
  LineWriter writer;
  CHECK(writer.write(ends[1], line));
  CHECK(writer.write(ends[1], "next\n"));
  ::close(ends[1]);
  reader.join();
  ::close(ends[0]);
  CHECK(read == line + "next\n");
}

TEST_CASE("a line that a full disk cut off does not run into the next") {
  const TempDir dir;
  const int file = ::open(dir.file("log").c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  REQUIRE(file >= 0);
  // A file size limit acts like a full disk: only a part of the line fits.
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
  const auto old_handler = std::signal(SIGXFSZ, SIG_IGN);
  const rlimit small{10, before.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_FSIZE, &small) == 0);
  LineWriter writer;
  CHECK_FALSE(writer.write(file, "0123456789abcdef\n"));
  CHECK_FALSE(writer.write(file, "lost\n"));
  ::setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, old_handler);
  CHECK(writer.write(file, "after\n"));
  ::close(file);
  std::ostringstream text;
  text << std::ifstream{dir.file("log")}.rdbuf();
  CHECK(text.str() == "0123456789\nafter\n");
}
