// Backups move from etcd to quorate and on to etcd, and nothing is lost on the way.
#include <filesystem>
#include <fstream>

#include "tests/system/backup/ctl.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::test;
namespace fs = std::filesystem;

namespace {

// A server that starts from a snapshot, restored with the client that belongs to it.
EtcdProcess restored(const Ctl& ctl, const fs::path& server, const std::string& snapshot,
                     const std::string& data_dir, std::vector<std::string> more = {}) {
  EtcdProcess::Options options;
  options.program = server;
  options.more_flags = {"--data-dir=" + data_dir};
  const std::string peer = "http://127.0.0.1:" + std::to_string(options.peer_port);
  std::vector<std::string> words{"snapshot",
                                 "restore",
                                 snapshot,
                                 "--data-dir=" + data_dir,
                                 "--initial-cluster=default=" + peer,
                                 "--initial-advertise-peer-urls=" + peer};
  words.insert(words.end(), more.begin(), more.end());
  CHECK(ctl(words) == "");
  return EtcdProcess{options};
}

// Writes a history with every kind of change, then adds users and permissions.
void fill(const Ctl& ctl) {
  for (int n = 0; n < 60; ++n) {
    const std::string number = std::to_string(n);
    ctl({"txn"}, "\nput many/" + number + " 1\nput last " + number + "\n\n\n");
  }
  ctl({"put", "large"}, std::string(1'200'000, 'L'));
  ctl({"del", "many/1", "many/2"});
  ctl({"put", "many/1", "again"});
  ctl({"compact", "30", "--physical"});
  for (const char* name : {"root", "demo"}) {
    ctl({"role", "add", name});
    ctl({"user", "add", std::string{name} + ":" + name});
    ctl({"user", "grant-role", name, name});
  }
  ctl({"role", "grant-permission", "demo", "readwrite", "many/", "--prefix"});
}

// The state of a server as a client sees it at the newest revision.
json state_of(const Ctl& ctl, const std::string& lease) {
  json state;
  state["pairs"] = ctl.all_pairs();
  state["revision"] = ctl.revision();
  state["old"] = ctl.ask({"get", "many/", "--prefix", "--rev=50"})["kvs"];
  state["hash"] = ctl.ask({"endpoint", "hashkv"})[0]["HashKV"]["hash"];
  state["compacted"] = ctl.run({"get", "a", "--rev=29"}).status;
  state["lease"] = ctl.ask({"lease", "timetolive", lease, "--keys"})["keys"];
  state["granted"] = ctl.ask({"lease", "timetolive", lease})["granted-ttl"];
  state["users"] = ctl({"user", "list"});
  state["role"] = ctl.ask({"role", "get", "demo"})["perm"];
  state["alarms"] = ctl({"alarm", "list"});
  return state;
}

std::string last_line(const std::string& text) {
  const auto end = text.find_last_not_of('\n');
  const auto begin = text.rfind('\n', end);
  return text.substr(begin + 1, end - begin);
}

}  // namespace

TEST_CASE("a backup goes from etcd to quorate and on to etcd, and all of it arrives") {
  if (!has_etcd()) return;
  const TempDir dir;
  const auto path = [&](const char* name) { return (dir.path() / name).string(); };
  const EtcdProcess first;
  const Ctl etcd{.endpoint = first.endpoint()};
  fill(etcd);
  const std::string granted = etcd({"lease", "grant", "5000"});
  const std::string lease = granted.substr(6, granted.find(' ', 6) - 6);
  etcd({"put", "leased", "v", "--lease=" + lease});
  etcd({"snapshot", "save", path("1.db")});

  const EtcdProcess second = restored(Ctl{QUORATECTL}, QUORATE, path("1.db"), path("quorate"));
  const Ctl quorate{QUORATECTL, second.endpoint()};
  const json before = state_of(etcd, lease);
  CHECK(state_of(quorate, lease) == before);
  quorate({"snapshot", "save", path("2.db")});

  const EtcdProcess third = restored(Ctl{}, {}, path("2.db"), path("etcd"));
  CHECK(state_of(Ctl{.endpoint = third.endpoint()}, lease) == before);

  // The restored server also accepts writes.
  quorate({"put", "after", "1"});
  CHECK(quorate.revision() == before["revision"].get<std::int64_t>() + 1);
  quorate({"lease", "revoke", lease});
  CHECK(quorate({"get", "leased"}) == "");
  quorate({"compact", std::to_string(quorate.revision())});
  quorate({"auth", "enable"});
  CHECK(quorate({"--user=demo:demo", "get", "many/1", "--print-value-only"}) == "again\n");
  CHECK(quorate.run({"--user=demo:demo", "get", "last"}).status != 0);
}

TEST_CASE("an alarm of etcd is restored too, and can be disarmed") {
  if (!has_etcd()) return;
  const TempDir dir;
  EtcdProcess::Options options;
  options.more_flags = {"--quota-backend-bytes=200000"};
  const EtcdProcess full{options};
  const Ctl etcd{.endpoint = full.endpoint()};
  while (etcd.run({"put", "k"}, std::string(60'000, 'k')).status == 0) {
  }
  const std::string path = (dir.path() / "full.db").string();
  etcd({"snapshot", "save", path});
  const EtcdProcess server =
      restored(Ctl{QUORATECTL}, QUORATE, path, (dir.path() / "new").string());
  const Ctl quorate{QUORATECTL, server.endpoint()};
  CHECK(quorate({"alarm", "list"}) == etcd({"alarm", "list"}));
  CHECK(quorate.run({"put", "a", "b"}).err.find("database space exceeded") != std::string::npos);
  quorate({"alarm", "disarm"});
  quorate({"put", "a", "b"});
}

TEST_CASE("the database of a stopped etcd is taken as it is") {
  if (!has_etcd()) return;
  const TempDir dir;
  const std::string old = (dir.path() / "old").string();
  EtcdProcess::Options options;
  options.more_flags = {"--data-dir=" + old};
  EtcdProcess etcd{options};
  const Ctl ctl{.endpoint = etcd.endpoint()};
  fill(ctl);
  ctl({"put", "newest", "1"});
  const json pairs = ctl.all_pairs();
  const std::string file = old + "/member/snap/db";
  const std::string place = (dir.path() / "new").string();
  // etcd writes to the file as long as it runs, so the restore is refused.
  const auto refused =
      Ctl{QUORATECTL}.run({"snapshot", "restore", file, "--skip-hash-check", "--data-dir", place});
  CHECK(refused.status == 1);
  CHECK(refused.err.find("is in use by a running etcd") != std::string::npos);
  ctl({"snapshot", "save", (dir.path() / "unused").string()});  // makes etcd commit pending writes
  etcd.kill();
  const EtcdProcess server = restored(Ctl{QUORATECTL}, QUORATE, file, place, {"--skip-hash-check"});
  const auto warned = Ctl{QUORATECTL}.run(
      {"snapshot", "restore", file, "--skip-hash-check", "--data-dir", place + "2"});
  CHECK(warned.err.find("the v2 keys and users") != std::string::npos);
  CHECK(warned.err.find("the last acknowledged writes are missing") != std::string::npos);
  CHECK(Ctl{QUORATECTL}.run({"snapshot", "status", file}).status == 0);
  CHECK(Ctl{QUORATECTL, server.endpoint()}.all_pairs() == pairs);
}

TEST_CASE("a source that cannot be restored is refused for etcd's reason") {
  if (!has_etcd()) return;
  const TempDir dir;
  const std::string place = (dir.path() / "new").string();
  const std::string empty = (dir.path() / "empty.db").string();
  std::ofstream{empty} << "";
  // Each with the subject that its error must name.
  const auto refusals = std::vector<std::pair<std::vector<std::string>, std::string>>{
      {{}, "argument"},
      {{"a", "b"}, "argument"},
      {{"nope.db", "--data-dir", place}, "nope.db: no such file"},
      {{"nope.db", "--data-dir", place, "--name", "foo"}, "\"foo\""},
      {{"nope.db", "--initial-cluster", "default=bogus"}, "bogus"},
      {{"nope.db", "--initial-advertise-peer-urls", "bogus"}, "bogus"},
      {{"nope.db", "--initial-cluster", "default=http://127.0.0.1:1"}, "http://127.0.0.1:1"}};
  for (auto [words, subject] : refusals) {
    words.insert(words.begin(), {"snapshot", "restore"});
    const auto ours = Ctl{QUORATECTL}.run(words);
    const auto theirs = Ctl{}.run(words);
    CHECK(ours.status == theirs.status);
    CHECK(last_line(ours.err).find(subject) != std::string::npos);
    CHECK(last_line(theirs.err).find(subject) != std::string::npos);
  }
  // etcd says only "invalid argument".
  const std::vector<std::string> words{"snapshot", "restore", empty, "--data-dir", place};
  const auto ours = Ctl{QUORATECTL}.run(words);
  CHECK(ours.status == Ctl{}.run(words).status);
  CHECK(ours.err.find(empty + " is empty") != std::string::npos);
}
