#include <zlib.h>

#include <doctest/doctest.h>

#include "server/v3/rpc/decompressor.h"
#include "server/v3/rpc/offload.h"
#include "tests/sim/manual_executor.h"

using namespace quorate;
using quorate::v3::gunzip;

namespace {

std::string gzip(std::string_view text) {
  z_stream stream{};
  constexpr int kGzip = 16;
  REQUIRE(::deflateInit2(&stream, 9, Z_DEFLATED, MAX_WBITS + kGzip, 8, Z_DEFAULT_STRATEGY) == Z_OK);
  std::string out(::deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  REQUIRE(::deflate(&stream, Z_FINISH) == Z_STREAM_END);
  out.resize(stream.total_out);
  ::deflateEnd(&stream);
  return out;
}

struct Inflating {
  void add(const std::string& bytes, bool is_compressed) {
    decompressor->add({bytes, is_compressed});
  }
  void run() {
    while (!worker.is_idle()) {
      worker.run();
      loop.run();
    }
  }

  sim::ManualExecutor worker;
  sim::ManualExecutor loop;
  v3::Offload offload{worker, loop};
  std::vector<std::string> got;
  std::optional<v3::Decompressor> decompressor{
      std::in_place, offload, 1'000'000, [this](const Result<std::string>& message) {
        got.push_back(message ? *message : message.error().message);
      }};
};

}  // namespace

TEST_CASE("compressed data is restored, up to the limit and no further") {
  for (const std::size_t size : {0u, 1u, 4095u, 4096u, 4097u, 1'000'000u}) {
    CAPTURE(size);
    const std::string text(size, 'x');
    const auto found = gunzip(gzip(text), size);
    REQUIRE(found.has_value());
    CHECK(*found == text);
  }
  // About a kilobyte of input that expands beyond the limit.
  const auto bomb = gunzip(gzip(std::string(1'000'000, 'x')), 999'999);
  REQUIRE_FALSE(bomb.has_value());
  CHECK(bomb.error().code == Code::resource_exhausted);
}

TEST_CASE("several parts are one text (RFC 1952 §2.2)") {
  CHECK(*gunzip(gzip("one ") + gzip("") + gzip("two"), 100) == "one two");
}

TEST_CASE("cut or corrupt data is refused") {
  std::string text;
  for (int i = 0; i < 200; ++i) text += std::to_string(i * i);
  const std::string file = gzip(text);
  for (std::size_t size = 0; size < file.size(); ++size) {
    CAPTURE(size);
    const auto found = gunzip(file.substr(0, size), text.size());
    REQUIRE_FALSE(found.has_value());
    CHECK(found.error().code == Code::internal);
  }
  std::string corrupted = file;
  corrupted[file.size() / 2] ^= 1;
  CHECK_FALSE(gunzip(corrupted, text.size()).has_value());
  CHECK_FALSE(gunzip(file + "x", text.size()).has_value());
  CHECK_FALSE(gunzip("no gzip at all", 100).has_value());
}

TEST_CASE("a large message is decompressed by the worker, and later messages wait for it") {
  Inflating call;
  const std::string large(500'000, 'x');
  call.add(gzip("first"), true);
  call.add(gzip(large), true);
  call.add("plain", false);
  call.add(gzip(large + large + "!"), true);
  call.add(gzip("last"), true);
  CHECK(call.got == std::vector<std::string>{"first"});
  CHECK(call.decompressor->waiting_bytes() > 0);
  call.run();
  REQUIRE(call.got.size() == 5);
  CHECK(call.got[1] == large);
  CHECK(call.got[2] == "plain");
  CHECK(call.got[3].find("larger than max (1000001 vs. 1000000)") != std::string::npos);
  CHECK(call.got[4] == "last");
  CHECK(call.decompressor->is_idle());
  CHECK(call.decompressor->waiting_bytes() == 0);
}

TEST_CASE("a call may end while the worker has its message") {
  Inflating call;
  call.add(gzip(std::string(500'000, 'x')), true);
  call.worker.run();
  call.decompressor.reset();
  call.loop.run();
  CHECK(call.got.empty());
}
