#include "common/log/journal_sink.h"

#include <array>
#include <cstring>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace std::string_literals;

namespace {

// Stands in for journald: binds the journal's socket and reads from it.
class Journal {
 public:
  explicit Journal(const std::string& path) : socket_{::socket(AF_UNIX, SOCK_DGRAM, 0)} {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path, path.data(), path.size());
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0);
  }
  ~Journal() { ::close(socket_); }
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  std::string read() const {
    std::array<char, 200> buffer;
    const auto size = ::recv(socket_, buffer.data(), buffer.size(), 0);
    REQUIRE(size > 0);
    return {buffer.data(), static_cast<std::size_t>(size)};
  }

 private:
  int socket_;
};

}  // namespace

TEST_CASE("the journal gets one datagram a line, with priority, program and message") {
  const TempDir dir;
  const Journal journal{dir.file("socket")};
  const auto sink = make_journal_sink(dir.file("socket")).value();
  CHECK(sink->write(LogLevel::warn, "two\nlines\n"));
  CHECK(journal.read() == "PRIORITY=4\nSYSLOG_IDENTIFIER=common_test\nMESSAGE\n"s +
                              "\x09\0\0\0\0\0\0\0two\nlines\n"s);
}

TEST_CASE("a journal that is started anew gets lines again") {
  const TempDir dir;
  auto journal = std::make_unique<Journal>(dir.file("socket"));
  const auto sink = make_journal_sink(dir.file("socket")).value();
  journal.reset();
  CHECK_FALSE(sink->write(LogLevel::info, "lost\n"));
  std::filesystem::remove(dir.file("socket"));
  journal = std::make_unique<Journal>(dir.file("socket"));
  CHECK(sink->write(LogLevel::info, "there\n"));
  CHECK(journal->read().ends_with("there\n"));
}

TEST_CASE("a journal's socket without a listener is an error") {
  const TempDir dir;
  CHECK(make_journal_sink(dir.file("nobody"))
            .error()
            .message.starts_with("cannot reach the system journal at "));
  CHECK_FALSE(make_journal_sink(std::string(200, 'x')).has_value());
}
