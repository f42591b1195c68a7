#include "ctl/shell/io/descriptor_stream.h"

#include <fcntl.h>
#include <unistd.h>

#include <doctest/doctest.h>

using namespace quorate::ctl;

TEST_CASE("a line is written as soon as it ends, however it is put together") {
  int ends[2];
  REQUIRE(::pipe2(ends, O_NONBLOCK) == 0);
  const auto seen = [&] {
    char bytes[64];
    const ssize_t size = ::read(ends[0], bytes, sizeof bytes);
    return std::string{bytes, static_cast<std::size_t>(size < 0 ? 0 : size)};
  };
  {
    DescriptorStream lines{ends[1], DescriptorStream::Writes::each_line};
    lines << "one " << 1;
    CHECK(seen().empty());
    lines << '\n';
    CHECK(seen() == "one 1\n");
    lines << "two\nthr";
    CHECK(seen() == "two\nthr");
    lines << "ee";
  }
  CHECK(seen() == "ee");
  DescriptorStream bulk{ends[1], DescriptorStream::Writes::when_full};
  bulk << "one\n" << '\n';
  CHECK(seen().empty());
  CHECK(bulk.finish().empty());
  CHECK(seen() == "one\n\n");
  ::close(ends[0]);
  ::close(ends[1]);
}
