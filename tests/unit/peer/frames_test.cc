#include "server/peer/wire/frames.h"

#include <doctest/doctest.h>

#include "common/byte_order.h"
#include "common/rng.h"
#include "tests/unit/peer/from_hex.h"

using namespace quorate;
using namespace quorate::peer;
using quorate::raft::MessageType;
using quorate::test::from_hex;

namespace {

const MemberId kSender{1};
const MemberId kReader{2};

raft::Message append(std::uint64_t term, std::uint64_t log_term, std::uint64_t index,
                     std::uint64_t entries, std::uint64_t commit = 0) {
  raft::Message out{.type = MessageType::append,
                    .to = kReader,
                    .from = kSender,
                    .term = Term{term},
                    .log_term = Term{log_term},
                    .index = Index{index},
                    .commit = Index{commit}};
  for (std::uint64_t i = 1; i <= entries; ++i) {
    out.entries.push_back(
        {.term = Term{term}, .index = Index{index + i}, .data = SharedBytes{"data"}});
  }
  return out;
}

std::vector<raft::Message> read(FrameReader& reader, std::string_view bytes) {
  std::vector<raft::Message> out;
  const Status ok =
      reader.read(bytes, [&](raft::Message message) { out.push_back(std::move(message)); });
  REQUIRE(ok.has_value());
  return out;
}

}  // namespace

TEST_CASE("consecutive entries are sent without the fields that the reader knows") {
  FrameWriter writer{StreamKind::append};
  CHECK(writer.write(append(2, 1, 3, 1))[0] == 2);
  // As recorded between members of etcd 3.4.23, with other data.
  CHECK(writer.write(append(2, 2, 4, 1, 4)) ==
        from_hex("01 0000000000000001 000000000000000c 0800 1002 1805 2204 64617461"
                 "0000000000000004"));
  CHECK(writer.write(append(2, 2, 5, 0, 5)) == from_hex("01 0000000000000000 0000000000000005"));
  CHECK(writer.write(append(2, 2, 3, 2))[0] == 2);  // a resend from an earlier index
  CHECK(writer.write(append(2, 2, 5, 0))[0] == 1);
  CHECK(writer.write(append(3, 2, 5, 1))[0] == 2);  // a new term
  CHECK(sign_of_life(StreamKind::append) == std::string(1, '\0'));
}

TEST_CASE("messages have their size before them") {
  CHECK(sign_of_life(StreamKind::message) ==
        from_hex("000000000000001e 0808 1000 1800 2000 2800 3000 4000"
                 "4a0a12080a02280010001800 5000 5800"));
}

TEST_CASE("a stream reads the same in chunks of any size") {
  Rng rng{99};
  for (const StreamKind kind : {StreamKind::append, StreamKind::message}) {
    std::vector<raft::Message> sent;
    std::string bytes;
    FrameWriter writer{kind};
    std::uint64_t term = 1;
    std::uint64_t index = 0;
    for (int i = 0; i < 300; ++i) {
      const std::uint64_t log_term = term;
      if (rng.chance(1, 10)) ++term;
      if (rng.chance(1, 10)) index = rng.below(index + 1);
      sent.push_back(append(term, log_term, index, rng.below(4), rng.below(100)));
      index += sent.back().entries.size();
      bytes += writer.write(sent.back());
      if (rng.chance(1, 5)) bytes += sign_of_life(kind);
    }
    for (const std::size_t most : {1, 7, 100, 100000}) {
      FrameReader reader{kind, kSender, kReader};
      std::vector<raft::Message> received;
      for (std::string_view rest = bytes; !rest.empty();) {
        const std::size_t size = 1 + rng.below(std::min(most, rest.size()));
        for (auto& message : read(reader, rest.substr(0, size))) {
          received.push_back(std::move(message));
        }
        rest.remove_prefix(size);
      }
      CHECK(received == sent);
    }
  }
}

TEST_CASE("bytes that no member would send end the stream") {
  const auto ends = [](StreamKind kind, std::string_view bytes) {
    FrameReader reader{kind, kSender, kReader};
    return !reader.read(from_hex(bytes), [](const raft::Message&) {});
  };
  CHECK(ends(StreamKind::append, "03"));
  CHECK(ends(StreamKind::append, "01 ffffffffffffffff"));
  CHECK(ends(StreamKind::append, "02 0000000080000000"));
  CHECK(ends(StreamKind::append, "01 0000000000000001 0000000000000002 0807"));
  CHECK(ends(StreamKind::message, "0000000080000000"));
  CHECK(ends(StreamKind::message, "0000000000000001 08"));
  CHECK_FALSE(ends(StreamKind::message, "0000000000000002 0800"));
}

TEST_CASE("a frame may hold the largest request behind a full batch of proposals") {
  const auto is_awaited = [](std::uint64_t bytes) {
    std::string head;
    append_big_endian(bytes, head);
    FrameReader reader{StreamKind::message, MemberId{1}, MemberId{2}};
    return reader.read(head, [](const raft::Message&) {}).has_value();
  };
  CHECK(is_awaited(999'000'000 + (std::uint64_t{256} << 20)));
  CHECK_FALSE(is_awaited(std::uint64_t{2} << 30));
}

TEST_CASE("a stream cannot bring a snapshot's message, since no image comes with it") {
  const raft::Message snapshot{.type = MessageType::snapshot, .to = kReader, .from = kSender};
  FrameReader reader{StreamKind::message, kSender, kReader};
  const Status read = reader.read(FrameWriter{StreamKind::message}.write(snapshot),
                                  [](const raft::Message&) { FAIL("Raft got the message"); });
  CHECK(read.has_error());
}
