#include "server/backend/snapshot/chunk_outlet.h"

#include <future>
#include <string>
#include <thread>

#include <doctest/doctest.h>

#include "common/sys/event_loop.h"
#include "server/backend/snapshot/disposer.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::backend {
namespace {

constexpr std::size_t kOutletChunks = 100;  // more than the outlet keeps in memory
constexpr std::size_t kOutletChunkBytes = 100;

// A snapshot of 10,000 bytes. The consumer begins only after the outlet has checked the disk twice,
// or after all chunks were added. The disk has `first` bytes of space at the first check, and
// `later` bytes from the second check on.
struct SlowTransfer {
  SlowTransfer(std::uint64_t first, std::uint64_t later)
      : outlet{dir.path(), loop, [this, first, later](const std::filesystem::path&) {
                 if (++looks == 2) loop.post([this] { take(); });
                 return DiskSpace{(looks == 1 ? first : later) + 1000, 1000};
               }} {
    std::thread maker{[this] { make(); }};
    loop.run_until([this] { return is_over; });
    maker.join();
  }

  void make() {
    outlet.begin(kOutletChunks * kOutletChunkBytes);
    Status status;
    for (std::size_t i = 0; status && i < kOutletChunks; ++i) {
      const std::string chunk(kOutletChunkBytes, static_cast<char>(i));
      made += chunk;
      status = outlet.add(chunk);
    }
    if (looks < 2) loop.post([this] { take(); });
    if (status) status = outlet.finish(kOutletChunkBytes);
    status ? outlet.push(ChunkOutlet::Chunk{}) : outlet.push(status.error());
  }

  void take() {
    outlet.take([this](const Result<ChunkOutlet::Chunk>& chunk) {
      if (!chunk) error = chunk.error();
      is_over = !chunk || chunk->bytes.empty();
      if (is_over) return;
      taken += chunk->bytes;
      take();
    });
  }

  TempDir dir;
  EventLoop loop;
  int looks = 0;
  std::string made;
  std::string taken;
  Error error{Code::ok, {}};
  bool is_over = false;
  ChunkOutlet outlet;
};

TEST_CASE("a chunk that is ready does not wait for the consumer's loop") {
  const TempDir dir;
  EventLoop loop;
  ChunkOutlet outlet{dir.path(), loop};
  outlet.begin(4);
  REQUIRE(outlet.add("ab"));
  REQUIRE(outlet.add("cd"));
  std::string taken;
  for (const char* expected : {"ab", "abcd"}) {
    outlet.take([&](const Result<ChunkOutlet::Chunk>& chunk) { taken += chunk->bytes; });
    REQUIRE(taken == expected);
  }
}

TEST_CASE("a slow receiver gets the whole image although the disk has no space for a copy") {
  for (const std::uint64_t space : {0U, 5000U}) {
    const SlowTransfer transfer{space, space};
    CHECK(transfer.error.code == Code::ok);
    CHECK(transfer.taken == transfer.made);
  }
}

TEST_CASE("with space on the disk the image is made without waiting for a slow receiver") {
  const SlowTransfer transfer{20'000, 20'000};
  CHECK(transfer.looks == 1);
  CHECK(transfer.taken == transfer.made);
}

TEST_CASE("a slow transfer is given up before writes fill the disk") {
  const SlowTransfer transfer{5000, 1000};
  CHECK(transfer.error.code == Code::resource_exhausted);
}

TEST_CASE("the disposer's caller does not wait for a slow destructor") {
  struct Slow {
    ~Slow() { may_end.wait(); }
    std::future<void> may_end;
  };
  std::promise<void> end;
  auto slow = std::make_unique<Slow>();
  slow->may_end = end.get_future();
  Disposer disposer;
  disposer.dispose(std::move(slow));
  end.set_value();
  disposer.stop();
}

}  // namespace
}  // namespace quorate::backend
