#include "server/peer/wire/message_codec.h"

#include <doctest/doctest.h>

#include "common/rng.h"
#include "proto/raft.pb.h"
#include "server/raft/describe.h"
#include "server/replica/propose/pin.h"
#include "tests/unit/peer/from_hex.h"

using namespace quorate;
using namespace quorate::peer;
using quorate::raft::MessageType;
using quorate::test::from_hex;

namespace {

const MemberId kFrom{0x1a};
const MemberId kTo{0x47a20522f0430cULL};

std::string written(const raft::Message& message, std::string_view document = {}) {
  std::string out;
  append_message(message, document, out);
  return out;
}

raft::Message read(std::string_view bytes) {
  const auto parsed = parse_raft_message(bytes);
  REQUIRE(parsed.has_value());
  REQUIRE(parsed->message);
  return *parsed->message;
}

std::vector<MemberId> some_members(Rng& rng) {
  std::vector<MemberId> out(rng.below(4));
  for (MemberId& member : out) member = MemberId{rng.next()};
  return out;
}

std::string some_bytes(Rng& rng) {
  std::string out(rng.below(300), '\0');
  for (char& c : out) c = static_cast<char>(rng.next());
  return out;
}

// Small and large numbers, and zero.
std::uint64_t some_number(Rng& rng) {
  return rng.next() >> rng.below(65 - 1) >> rng.below(2);
}

raft::Message some_message(Rng& rng) {
  constexpr MessageType kTypes[] = {MessageType::propose,         MessageType::append,
                                    MessageType::append_response, MessageType::vote,
                                    MessageType::vote_response,   MessageType::snapshot,
                                    MessageType::heartbeat,       MessageType::heartbeat_response,
                                    MessageType::transfer_leader, MessageType::timeout_now,
                                    MessageType::read_index,      MessageType::read_index_response,
                                    MessageType::pre_vote,        MessageType::pre_vote_response};
  raft::Message out{.type = kTypes[rng.below(std::size(kTypes))],
                    .to = MemberId{some_number(rng)},
                    .from = MemberId{some_number(rng) | 1},
                    .term = Term{some_number(rng)},
                    .log_term = Term{some_number(rng)},
                    .index = Index{some_number(rng)},
                    .commit = Index{some_number(rng)},
                    .reject = rng.chance(1, 2),
                    .reject_hint = Index{some_number(rng)},
                    .context = SharedBytes{some_bytes(rng)}};
  for (std::uint64_t i = rng.below(4); i > 0; --i) {
    out.entries.push_back({Term{some_number(rng)}, Index{some_number(rng)},
                           static_cast<raft::EntryType>(rng.below(3)),
                           SharedBytes{some_bytes(rng)}});
  }
  if (out.type == MessageType::snapshot) {
    out.snapshot = {Index{some_number(rng)},
                    Term{some_number(rng)},
                    {some_members(rng), some_members(rng), some_members(rng), some_members(rng),
                     rng.chance(1, 2)}};
  }
  return out;
}

}  // namespace

TEST_CASE("messages have the bytes that etcd sends") {
  // Recorded between members of etcd 3.4.23, with other ids.
  const std::string empty_snapshot = "4a0a12080a02280010001800";
  CHECK(written({.type = MessageType::heartbeat}) ==
        from_hex("0808 1000 1800 2000 2800 3000 4000" + empty_snapshot + "5000 5800"));
  const raft::Message append{.type = MessageType::append,
                             .to = MemberId{1},
                             .from = MemberId{2},
                             .term = Term{2},
                             .log_term = Term{1},
                             .index = Index{3},
                             .entries = {{.term = Term{2}, .index = Index{4}}},
                             .commit = Index{3}};
  CHECK(written(append) == from_hex("0803 1001 1802 2002 2801 3003 3a06 080010021804 4003" +
                                    empty_snapshot + "5000 5800"));
  const raft::Message vote{.type = MessageType::vote,
                           .to = MemberId{1},
                           .from = MemberId{2},
                           .term = Term{3},
                           .log_term = Term{2},
                           .index = Index{39},
                           .context = SharedBytes{"CampaignTransfer"}};
  CHECK(written(vote) == from_hex("0805 1001 1802 2003 2802 3027 4000" + empty_snapshot +
                                  "5000 5800 6210 43616d706169676e5472616e73666572"));
}

TEST_CASE("a message reads back as it was written, by others too") {
  Rng rng{4711};
  for (int i = 0; i < 2000; ++i) {
    const raft::Message message = some_message(rng);
    CAPTURE(raft::to_text(message));
    const std::string document = message.snapshot ? some_bytes(rng) : "";
    const std::string bytes = written(message, document);
    const auto parsed = parse_raft_message(bytes);
    REQUIRE(parsed.has_value());
    REQUIRE(parsed->message);
    CHECK(*parsed->message == message);
    CHECK(parsed->document == document);

    // Protobuf writes the fields in order and omits none that was set, so the bytes must be equal.
    raftpb::Message library;
    REQUIRE(library.ParseFromString(bytes));
    CHECK(library.from() == message.from.value());
    CHECK(library.entries_size() == static_cast<int>(message.entries.size()));
    CHECK(library.snapshot().data() == document);
    CHECK(library.SerializeAsString() == bytes);
  }
}

TEST_CASE("a pinned proposal has a message type of its own, which etcd does not know") {
  raft::Message message{.type = MessageType::propose, .to = MemberId{1}, .from = MemberId{2}};
  CHECK(written(message).starts_with(from_hex("0802")));
  replica::set_pin(message, {Term{3}, 4, 6, 5});
  CHECK(written(message).starts_with(from_hex("0851")));
  CHECK(read(written(message)) == message);
}

TEST_CASE("fields may be missing, in another order, or new") {
  const raft::Message heartbeat = read(from_hex("4011 1802 ba01 03 616263 0808"));
  CHECK(heartbeat ==
        raft::Message{.type = MessageType::heartbeat, .from = MemberId{2}, .commit = Index{17}});
}

TEST_CASE("messages that are not for Raft are left out") {
  for (const std::string_view kind : {"00", "01", "0a", "0b", "0c", "13", "17", "7f"}) {
    CAPTURE(kind);
    const auto parsed = parse_raft_message(from_hex("08" + std::string{kind} + "1001 1802"));
    REQUIRE(parsed.has_value());
    CHECK_FALSE(parsed->message);
  }
  const auto sign_of_life = parse_raft_message(written({.type = MessageType::heartbeat}));
  REQUIRE(sign_of_life.has_value());
  CHECK_FALSE(sign_of_life->message);
}

TEST_CASE("malformed messages are refused") {
  const raft::Message snapshot{.type = MessageType::snapshot,
                               .to = kTo,
                               .from = kFrom,
                               .entries = {{.data = SharedBytes{"data"}}},
                               .snapshot = raft::SnapshotMeta{Index{7}, Term{2}, {{kFrom}, {}}}};
  const std::string whole = written(snapshot, "document");
  REQUIRE(parse_raft_message(whole).has_value());
  int refused = 0;
  for (std::size_t size = 0; size < whole.size(); ++size) {
    if (!parse_raft_message(std::string_view{whole}.substr(0, size))) ++refused;
  }
  CHECK(refused > static_cast<int>(whole.size()) / 2);  // the others end between two fields

  CHECK(!parse_raft_message(from_hex("0802 1801 2201 00")));         // a term encoded as bytes
  CHECK(!parse_raft_message(from_hex("0803 1801 3807")));            // an entry that is a number
  CHECK(!parse_raft_message(from_hex("0803 1801 3a02 0803")));       // an unknown entry type
  CHECK(!parse_raft_message(from_hex("0807 1801 4a04 1202 0a07")));  // a truncated configuration
}

TEST_CASE("no input crashes the decoder") {
  Rng rng{12};
  for (int i = 0; i < 20000; ++i) {
    std::string bytes = written(some_message(rng), "document");
    for (std::uint64_t changes = 1 + rng.below(4); changes > 0; --changes) {
      bytes[rng.below(bytes.size())] = static_cast<char>(rng.next());
    }
    bytes.resize(rng.below(bytes.size() + 1));
    static_cast<void>(parse_raft_message(bytes));
  }
}
