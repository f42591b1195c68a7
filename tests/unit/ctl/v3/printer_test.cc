// Tests the output for responses that cannot be recorded, since their ids or times vary.
#include "ctl/v3/output/printer.h"

#include <sstream>

#include <doctest/doctest.h>

#include "tests/unit/ctl/v3/canned_run.h"

using namespace quorate::ctl;
using namespace quorate::ctl::v3;

namespace {

// The command's output, in which ENDPOINT stands for the server's address.
std::string printed(const std::string& line, const google::protobuf::Message& response) {
  const CannedRun run = run_with_response(line, response.SerializeAsString());
  if (run.status != 0) return run.err.substr(0, run.err.find('\n'));
  std::string text = run.out;
  const std::size_t at = text.find(run.endpoint);
  return at == std::string::npos ? text : text.replace(at, run.endpoint.size(), "ENDPOINT");
}

std::string watched(OutputFormat format, const pb::WatchResponse& response) {
  std::ostringstream out;
  REQUIRE(make_printer(format, Hex::no, out, out)->watch(response).has_value());
  return out.str();
}

template <class Message>
Message with_header() {
  Message message;
  message.mutable_header()->set_cluster_id(1);
  message.mutable_header()->set_member_id(2);
  message.mutable_header()->set_revision(3);
  message.mutable_header()->set_raft_term(4);
  return message;
}

pb::StatusResponse status() {
  auto entry = with_header<pb::StatusResponse>();
  entry.set_version("3.6.0");
  entry.set_storageversion("3.6.0");
  entry.set_dbsize(24576);
  entry.set_dbsizeinuse(16384);
  entry.set_dbsizequota(2147483648);
  entry.set_leader(2);
  entry.set_raftindex(5);
  entry.set_raftterm(4);
  entry.set_raftappliedindex(5);
  entry.mutable_downgradeinfo();
  return entry;
}

}  // namespace

TEST_CASE("leases are printed in every form") {
  auto grant = with_header<pb::LeaseGrantResponse>();
  grant.set_id(0x7af9a2051f158e82);
  grant.set_ttl(100);
  CHECK(printed("lease grant 100", grant) == "lease 7af9a2051f158e82 granted with TTL(100s)\n");
  CHECK(printed("lease grant 100 -w json", grant) ==
        "{\"cluster_id\":1,\"member_id\":2,\"revision\":3,\"raft_term\":4,"
        "\"ID\":8861291884708204162,\"TTL\":100,\"Error\":\"\"}\n");
  CHECK(printed("lease grant 100 -w fields", grant) ==
        "\"ClusterID\" : 1\n\"MemberID\" : 2\n\"Revision\" : 3\n\"RaftTerm\" : 4\n"
        "\"ID\" : 8861291884708204162\n\"TTL\" : 100\n");
  CHECK(printed("lease grant 100 -w fields --hex", grant).find("\"ID\" : 7af9a2051f158e82\n") !=
        std::string::npos);
  CHECK(printed("lease grant 100 -w protobuf", grant) == grant.header().SerializeAsString());
  CHECK(printed("lease grant 100 -w table", grant) ==
        "Error: table not supported as output format");
}

TEST_CASE("a lease's time to live and its keys are printed") {
  auto alive = with_header<pb::LeaseTimeToLiveResponse>();
  alive.set_id(0x12);
  alive.set_ttl(99);
  alive.set_grantedttl(100);
  CHECK(printed("lease timetolive 12", alive) ==
        "lease 0000000000000012 granted with TTL(100s), remaining(99s)\n");
  CHECK(printed("lease timetolive 12 --keys -w json", alive) ==
        "{\"cluster_id\":1,\"member_id\":2,\"revision\":3,\"raft_term\":4,\"id\":18,\"ttl\":99,"
        "\"granted-ttl\":100,\"keys\":null}\n");
  alive.add_keys("k1");
  alive.add_keys("k2");
  CHECK(printed("lease timetolive 12 --keys", alive) ==
        "lease 0000000000000012 granted with TTL(100s), remaining(99s), attached keys([k1 k2])\n");
  alive.set_ttl(-1);
  alive.set_grantedttl(0);
  CHECK(printed("lease timetolive 12 --keys", alive) == "lease 0000000000000012 already expired\n");
}

TEST_CASE("a list of leases is printed, also an empty one") {
  pb::LeaseLeasesResponse none;
  CHECK(printed("lease list", none) == "found 0 leases\n");
  CHECK(printed("lease list -w json", none) == "{\"leases\":[]}\n");
  none.add_leases()->set_id(-1);
  CHECK(printed("lease list", none) == "found 1 leases\nffffffffffffffff\n");
  CHECK(printed("lease list -w json", none) == "{\"leases\":[{\"id\":-1}]}\n");
}

TEST_CASE("a watch response shows all its fields in JSON, and an event only those set") {
  auto watch = with_header<pb::WatchResponse>();
  watch.set_watch_id(7);
  CHECK(watched(OutputFormat::json, watch) ==
        "{\"Header\":{\"cluster_id\":1,\"member_id\":2,\"revision\":3,\"raft_term\":4},"
        "\"Events\":[],\"CompactRevision\":0,\"Canceled\":false,\"Created\":false,"
        "\"CancelReason\":\"\"}\n");
  auto* event = watch.add_events();
  event->set_type(mvccpb::Event::DELETE);
  event->mutable_kv()->set_key("k");
  event->mutable_kv()->set_mod_revision(3);
  event->mutable_prev_kv()->set_key("k");
  event->mutable_prev_kv()->set_value("v");
  CHECK(watched(OutputFormat::simple, watch) == "DELETE\nk\nv\nk\n\n");
  CHECK(watched(OutputFormat::json, watch)
            .find("\"Events\":[{\"type\":1,\"kv\":{\"key\":\"aw==\",\"mod_revision\":3},"
                  "\"prev_kv\":{\"key\":\"aw==\",\"value\":\"dg==\"}}]") != std::string::npos);
  CHECK(watched(OutputFormat::protobuf, watch).find('\x38') == std::string::npos);  // no watch_id
}

TEST_CASE("ids of 16 digits are padded with blanks where members change") {
  auto remove = with_header<pb::MemberRemoveResponse>();
  remove.mutable_header()->set_cluster_id(0xdd99a29d612ae0f6);
  CHECK(printed("member remove 9174365267f7af9", remove) ==
        "Member  9174365267f7af9 removed from cluster dd99a29d612ae0f6\n");
  CHECK(printed("member remove 9174365267f7af9 -w fields", remove) ==
        "Error: fields not supported as output format");
}

TEST_CASE("members are printed in JSON with --hex") {
  pb::MemberListResponse list;
  list.mutable_header()->set_cluster_id(0xdd99a29d612ae0f6);
  list.mutable_header()->set_member_id(0x9174365267f7af9);
  list.mutable_header()->set_raft_term(2);
  auto* member = list.add_members();
  member->set_id(0x9174365267f7af9);
  member->set_name("n1");
  member->add_peerurls("http://a:1");
  CHECK(printed("member list -w json --hex", list) ==
        "{\"header\":{\"cluster_id\":\"dd99a29d612ae0f6\",\"member_id\":\"9174365267f7af9\","
        "\"raft_term\":2},\"members\":[{\"ID\":\"9174365267f7af9\",\"name\":\"n1\","
        "\"peerURLs\":[\"http://a:1\"]}]}\n");
}

TEST_CASE("an endpoint's status has sixteen columns") {
  CHECK(printed("endpoint status", status()) ==
        "ENDPOINT, 2, 3.6.0, 3.6.0, 25 kB, 16 kB, 34%, 2.1 GB, true, false, 4, 5, 5, , , "
        "false\n");
  CHECK(printed("endpoint status -w json", status()) ==
        "[{\"Endpoint\":\"ENDPOINT\",\"Status\":{\"header\":{\"cluster_id\":1,"
        "\"member_id\":2,\"revision\":3,\"raft_term\":4},\"version\":\"3.6.0\",\"dbSize\":24576,"
        "\"leader\":2,\"raftIndex\":5,\"raftTerm\":4,\"raftAppliedIndex\":5,"
        "\"dbSizeInUse\":16384,\"storageVersion\":\"3.6.0\",\"dbSizeQuota\":2147483648,"
        "\"downgradeInfo\":{}}}]\n");
  CHECK(printed("endpoint status -w protobuf", status()) ==
        "Error: protobuf not supported as output format");
}

TEST_CASE("a server that reports no size shows no unused share") {
  auto empty = status();
  empty.set_dbsize(0);
  CHECK(printed("endpoint status", empty).find("0 B, 16 kB, 0%,") != std::string::npos);
}

TEST_CASE("a healthy endpoint is reported on stdout, and an unhealthy one on stderr") {
  pb::AlarmResponse alarms;
  CHECK(printed("endpoint health", alarms)
            .starts_with("ENDPOINT is healthy: successfully committed proposal: took = "));
  CHECK(printed("endpoint health --cluster -w json", pb::MemberListResponse{}) == "[]\n");
  alarms.add_alarms()->set_alarm(pb::NOSPACE);
  const CannedRun simple = run_with_response("endpoint health", alarms.SerializeAsString());
  CHECK(simple.out.empty());
  CHECK(simple.err.starts_with(simple.endpoint + " is unhealthy: failed to commit proposal: "));
  const CannedRun json = run_with_response("endpoint health -w json", alarms.SerializeAsString());
  CHECK(
      json.out.starts_with("[{\"endpoint\":\"" + json.endpoint + "\",\"health\":false,\"took\":"));
  CHECK(json.out.ends_with(",\"error\":\"Active Alarm(s): NOSPACE \"}]\n"));
}

TEST_CASE("alarms are printed in protobuf's text form") {
  pb::AlarmResponse alarms;
  auto* alarm = alarms.add_alarms();
  alarm->set_memberid(10555344075370186034u);
  alarm->set_alarm(pb::NOSPACE);
  CHECK(printed("alarm list", alarms) == "memberID:10555344075370186034 alarm:NOSPACE \n");
  CHECK(printed("alarm list -w json", alarms) ==
        "{\"alarms\":[{\"memberID\":10555344075370186034,\"alarm\":1}]}\n");
}

TEST_CASE("the root role may do everything without being given it") {
  const pb::AuthRoleGetResponse empty;
  CHECK(printed("role get root", empty) ==
        "Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>\n");
  CHECK(printed("role get r", empty) == "Role r\nKV Read:\nKV Write:\n");
}

TEST_CASE("strings in JSON are escaped as Go does") {
  pb::WatchResponse watch;
  watch.set_cancel_reason("a<b>&\"\\\n\x01\xff\u2028é");
  CHECK(watched(OutputFormat::json, watch)
            .ends_with(":\"a\\u003cb\\u003e\\u0026\\\"\\\\\\n\\u0001\\ufffd\\u2028é\"}\n"));
}
