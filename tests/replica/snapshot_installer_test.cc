#include <doctest/doctest.h>

#include "tests/replica/three_members.h"

using namespace quorate;
using namespace quorate::replica;
using namespace quorate::replica::testing;
using raft::MessageType;

namespace {

// A follower that has received a snapshot with the key "config" from its leader.
struct Installing {
  Installing() {
    for (HandMember* each : {&source, &member}) follow(*each);
    send_entries(source, {foreign_put(RequestId{1}, "config", "fixed")});
    source.run();
    member.backend.received = source.backend.renumbered();
    raft::Message message = from_leader(MessageType::snapshot);
    message.snapshot = {source.backend.applied, Term{2}, source.replica->node().conf_state()};
    member.replica->receive(message);
    member.run();
    REQUIRE(member.backend.loaded);
  }

  void finish() {
    std::exchange(member.backend.loaded, nullptr)(member.backend.state());
    member.run();
  }

  HandMember source{one_of_three()};
  HandMember member{one_of_three()};
};

}  // namespace

TEST_CASE_FIXTURE(Installing, "a backup waits for the end of an installation") {
  bool is_written = false;
  member.replica->when_written([&] { is_written = true; });
  member.run();
  CHECK_FALSE(is_written);
  finish();
  CHECK(is_written);
  CHECK(member.backend.applied == source.backend.applied);
}

TEST_CASE_FIXTURE(Installing, "an entry that waited behind a snapshot can compare its values") {
  const auto txn = member.txn(put_if_value("config", "fixed", "changed"));
  member.flush();
  send_entries(member, take_forwarded(member));
  CHECK(txn->times == 0);
  finish();
  CHECK(txn->error() == "ok");
  CHECK(member.read_all() == "config=changed@3");
}

TEST_CASE_FIXTURE(Installing, "a snapshot that cannot be read halts the member with advice") {
  member.backend.loaded(Error{Code::data_loss, "row 7 is damaged"});
  CHECK(member.tasks.halted.find("row 7 is damaged") != std::string::npos);
  CHECK(member.tasks.halted.find("--join") != std::string::npos);
}
