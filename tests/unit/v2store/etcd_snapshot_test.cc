// We read the snapshots of a running etcd 3.4, and etcd starts from the snapshots that we write.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <ranges>
#include <sstream>
#include <string>

#include <doctest/doctest.h>

#include "common/crc32c.h"
#include "common/wire.h"
#include "proto/raft.pb.h"
#include "server/v2store/document/document.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/common/test_seed.h"
#include "tests/unit/v2store/etcd_pair.h"
#include "tests/unit/v2store/random_requests.h"

using namespace quorate;
using namespace quorate::v2store;
namespace fs = std::filesystem;

namespace {

// A file TERM-INDEX.snap: field 1 is the CRC-32C of field 2, which is a raftpb.Snapshot.
struct SnapshotFile {
  fs::path path;
  raftpb::Snapshot content{};

  // Reads the newest snapshot file in the directory.
  explicit SnapshotFile(const fs::path& directory) {
    for (const auto& entry : fs::directory_iterator{directory}) {
      if (entry.path().extension() == ".snap") path = std::max(path, entry.path());
    }
    REQUIRE(!path.empty());
    std::ostringstream bytes;
    bytes << std::ifstream{path, std::ios::binary}.rdbuf();
    const std::string text = bytes.str();
    wire::Reader reader{text};
    while (const auto field = reader.next()) {
      if (field->number == 2) REQUIRE(content.ParseFromString(std::string{field->bytes}));
    }
  }
  void write() const {
    const std::string data = content.SerializeAsString();
    std::string out;
    wire::append_number(1, std::uint64_t{crc32c(0, data)}, out);
    wire::append_bytes(2, data, out);
    std::ofstream{path, std::ios::binary | std::ios::trunc} << out;
  }
};

std::string document_of(const Store& store) {
  std::string out;
  save_document(store, [&](std::string_view chunk) { out += chunk; });
  return out;
}

// The part of the store that clients can see.
std::string nodes_of(const Store& store) {
  const std::string document = document_of(store);
  const std::size_t begin = document.find(R"("1":{"Path":"/1",)");
  return document.substr(begin, document.find(R"("WatcherHub")") - begin);
}

// etcd loses bytes that are not UTF-8 when it restarts.
bool has_text_alone(const ClientRequest& request) {
  return std::ranges::none_of(request.parameters, [](const auto& parameter) {
    return parameter.second.find('\xff') != std::string::npos;
  });
}

}  // namespace

TEST_CASE("a snapshot of etcd's is read, and etcd starts from ours") {
  if (!has_etcd()) return;
  const std::uint64_t seed = test_seeds(1).front();
  INFO("again: QUORATE_SEED=", seed, " v2store_etcd_test -tc='a snapshot*'");
  const TempDir dir;
  EtcdPair pair{{"--snapshot-count=100", "--data-dir=" + (dir.path() / "data").string()}};
  RandomRequests requests{Rng{seed}, pair.ours()};
  std::map<EventIndex, std::string> nodes;
  for (int n = 0; n < 450; ++n) {
    const ClientRequest request = requests.next();
    if (!has_text_alone(request)) continue;
    const auto responses = pair.ask(request);
    REQUIRE(responses.theirs == responses.ours);
    nodes[pair.ours().index()] = nodes_of(pair.ours());
  }
  pair.etcd().kill();

  SnapshotFile file{dir.path() / "data" / "member" / "snap"};
  StartedV2Store loaded;
  REQUIRE(load_document(file.content.data(), loaded).has_value());
  CHECK(loaded.index().value() > 60);
  const bool is_same = nodes_of(loaded) == nodes[loaded.index()];
  CHECK(is_same);

  // Restart etcd from our snapshot. It must replay the later log entries, and keep the events from
  // before the snapshot in its history.
  file.content.set_data(document_of(loaded));
  file.write();
  pair.etcd().start();
  pair.wait_until_ready();
  test::HttpClient client = pair.connect();
  const std::string all = client.ask("GET", "/v2/keys/?recursive=true&sorted=true").body;
  CHECK(without_ttl(all) == without_ttl(pair.ours()(get("").recursive())) + '\n');
  const EventIndex past{loaded.index().value() - 50};
  const auto event = std::ranges::find_if(std::views::iota(past.value()), [&](std::uint64_t index) {
    return matches_past_event(*loaded.history().at(EventIndex{index}), kKeys, true);
  });
  const std::string told = client
                               .ask("GET", "/v2/keys/?wait=true&recursive=true&waitIndex=" +
                                               std::to_string(past.value()))
                               .body;
  CHECK(told == text_of(*loaded.history().at(EventIndex{*event})) + '\n');
}
