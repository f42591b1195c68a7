#include "tests/unit/datadir/etcd/real_files.h"

#include <fstream>
#include <optional>
#include <sstream>

#include <doctest/doctest.h>

#include "common/json/base64.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/support/peers/has_etcd.h"
#include "tests/support/peers/http_client.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/datadir/sample_snapshot.h"

namespace quorate::datadir::etcd::testing {
namespace fs = std::filesystem;

namespace {

std::uint64_t number_in(const std::string& json, const std::string& name) {
  const std::size_t at = json.find('"' + name + "\":\"");
  REQUIRE_MESSAGE(at != std::string::npos, json);
  return std::stoull(json.substr(at + name.size() + 4));
}

RealMember run_etcd() {
  const TempDir dir;
  test::EtcdProcess::Options options;
  options.more_flags = {"--data-dir=" + dir.file("data"), "--snapshot-count=20", "--enable-v2"};
  test::EtcdProcess process{options};
  REQUIRE(process.prints("serving client traffic"));
  test::HttpClient client{process.endpoint()};
  std::string response;
  for (int round = 0; round < RealMember::kRounds; ++round) {
    const std::string value = "value-" + std::to_string(round);
    REQUIRE(client.ask("PUT", "/v2/keys/k" + std::to_string(round), "value=" + value).status ==
            201);
    std::string request = R"({"key":"a2V5","value":")";
    json::append_base64(value, request);
    response = client.ask("POST", "/v3/kv/put", request + "\"}").body;
  }
  REQUIRE(process.prints("saved snapshot"));
  process.kill();
  RealMember member{
      {ClusterId{number_in(response, "cluster_id")}, MemberId{number_in(response, "member_id")}},
      Term{number_in(response, "raft_term")},
      files_in(dir.path() / "data/member/snap"),
      {}};
  for (const auto& file : fs::directory_iterator{dir.path() / "data/member/wal"}) {
    fs::resize_file(file, file.path().extension() == ".wal" ? 16384 : 0);
  }
  member.log = files_in(dir.path() / "data/member/wal");
  return member;
}

}  // namespace

Files files_in(const fs::path& dir) {
  Files files;
  std::error_code missing;
  for (const auto& entry : fs::recursive_directory_iterator{dir, missing}) {
    if (!entry.is_regular_file()) continue;
    std::ostringstream content;
    content << std::ifstream{entry.path(), std::ios::binary}.rdbuf();
    files[entry.path().lexically_relative(dir)] = content.str();
  }
  return files;
}

void RealMember::copy_to(const Layout& place) const {
  for (const auto& [dir, files] : {std::pair{place.member / "snap", &snap}, {place.wal, &log}}) {
    fs::create_directories(dir);
    for (const auto& [name, bytes] : *files) datadir::testing::write_file(dir / name, bytes);
  }
}

const RealMember* real_member() {
  if (!test::has_etcd()) return nullptr;
  static const RealMember member = run_etcd();
  return &member;
}

DataDir opened(const Layout& place, Executor& executor) {
  static const SystemClock clock;
  const Settings settings{.layout = place, .wal_segment_bytes = 1 << 20, .first_cluster = {}};
  return open_data_dir(settings, executor, clock, Log{});
}

}  // namespace quorate::datadir::etcd::testing
