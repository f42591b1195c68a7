// Cases in which the server refuses to start. It prints one message, exits with etcd's status, and
// leaves existing files unchanged.
#include <chrono>
#include <fstream>
#include <map>
#include <sstream>

#include <doctest/doctest.h>
#include <sqlite3.h>

#include "common/clock.h"
#include "common/fs/posix_disk.h"
#include "common/sys/worker_thread.h"
#include "server/wal/wal.h"
#include "tests/support/peers/certificates.h"
#include "tests/support/peers/command.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::test;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

namespace {

std::string content_of(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream{path, std::ios::binary}.rdbuf();
  return text.str();
}

void put_content(const fs::path& path, const std::string& bytes) {
  std::ofstream{path, std::ios::binary} << bytes;
}

void flip(const fs::path& path, std::size_t at) {
  std::string bytes = content_of(path);
  REQUIRE(at < bytes.size());
  bytes[at] = static_cast<char>(~bytes[at]);
  put_content(path, bytes);
}

// The content of everything below a directory, by path.
using Image = std::map<std::string, std::string>;
Image image_of(const fs::path& dir) {
  Image image;
  for (const auto& entry : fs::recursive_directory_iterator{dir}) {
    image[entry.path().string()] = entry.is_regular_file() ? content_of(entry.path()) : "";
  }
  return image;
}

// Lists the paths that are gone, changed or new, one per line.
std::string difference(const Image& before, const Image& after) {
  std::string out;
  for (const auto& [path, content] : before) {
    const auto found = after.find(path);
    if (found == after.end()) out += "gone: " + path + "\n";
    if (found != after.end() && found->second != content) out += "changed: " + path + "\n";
  }
  for (const auto& [path, content] : after) {
    if (!before.contains(path)) out += "new: " + path + "\n";
  }
  return out;
}

struct Flags {
  fs::path data;
  int port = free_port();
  std::vector<std::string> more{};
  int peer_port = free_port();

  [[nodiscard]] std::vector<std::string> words() const {
    const std::string client = "http://127.0.0.1:" + std::to_string(port);
    const std::string peer = "http://127.0.0.1:" + std::to_string(peer_port);
    std::vector<std::string> out{"/usr/bin/timeout",
                                 "20",
                                 QUORATE,
                                 "--name=one",
                                 "--log-level=error",
                                 "--data-dir=" + data.string(),
                                 "--listen-client-urls=" + client,
                                 "--advertise-client-urls=" + client,
                                 "--listen-peer-urls=" + peer,
                                 "--initial-advertise-peer-urls=" + peer,
                                 "--initial-cluster=one=" + peer};
    out.insert(out.end(), more.begin(), more.end());
    return out;
  }
};

// Starts the server, which must refuse and print exactly one line. Returns that line.
std::string refusal(const Flags& flags) {
  const CommandResult result = run_command(flags.words());
  CHECK(result.status == 1);
  CHECK(result.out.empty());
  const bool is_one_line = result.err.find('\n') + 1 == result.err.size();
  CHECK_MESSAGE(is_one_line, result.err);
  return result.err;
}

// Like refusal(), and checks that nothing below `dir` has changed.
std::string untouched_refusal(const Flags& flags, const fs::path& dir) {
  const Image before = image_of(dir);
  const std::string message = refusal(flags);
  CHECK(difference(before, image_of(dir)).empty());
  return message;
}

void check_says(const std::string& message, const std::string& part) {
  CHECK_MESSAGE(message.find(part) != std::string::npos, message, " lacks ", part);
}

void sqlite(const fs::path& file, const char* sql) {
  sqlite3* database = nullptr;
  REQUIRE(sqlite3_open(file.c_str(), &database) == SQLITE_OK);
  REQUIRE(sqlite3_exec(database, sql, nullptr, nullptr, nullptr) == SQLITE_OK);
  sqlite3_close(database);
}

// A running server on a directory of ours.
struct Server {
  explicit Server(const fs::path& data, std::vector<std::string> flags = {})
      : process{options(data, std::move(flags))} {}
  static EtcdProcess::Options options(const fs::path& data, std::vector<std::string> flags) {
    EtcdProcess::Options out;
    out.program = QUORATE;
    out.name = "one";
    out.more_flags = std::move(flags);
    out.more_flags.push_back("--data-dir=" + data.string());
    return out;
  }
  void put(const std::string& key, const std::string& value) {
    const auto result =
        run_command({QUORATECTL, "--endpoints=" + process.endpoint(), "put", key}, value);
    REQUIRE_MESSAGE(result.status == 0, result.err, process.log());
  }
  EtcdProcess process;
};

// Makes the directory of a stopped member with some keys. All rows are in the backend's main file.
void fill(const fs::path& data) {
  {
    Server server{data};
    for (int i = 0; i < 5; ++i) server.put("key" + std::to_string(i), std::string(2000, 'v'));
    // The backend lags behind the log, and the server is killed. This waits for the backend.
    const auto result = run_command(
        {QUORATECTL, "--endpoints=" + server.process.endpoint(), "compaction", "6", "--physical"});
    REQUIRE_MESSAGE(result.status == 0, result.err);
  }
  sqlite(data / "member" / "table.db", "PRAGMA wal_checkpoint(TRUNCATE)");
}

fs::path first_segment(const fs::path& data) {
  return data / "member" / "wal" / "00000001.wal";
}

}  // namespace

TEST_CASE("the server refuses a port that is in use, for clients or for peers") {
  const TempDir dir;
  const Server other{dir.path() / "other"};
  Flags flags{dir.path() / "mine"};
  Flags peer_flags{dir.path() / "mine"};
  const auto endpoint = other.process.endpoint();
  flags.port = std::stoi(endpoint.substr(endpoint.find(':') + 1));
  // Wait until the other server responds, so that it has surely bound its port.
  (void)run_command({QUORATECTL, "--endpoints=" + endpoint, "get", "x"});
  peer_flags.peer_port = flags.port;
  for (const Flags& refused : {flags, peer_flags}) {
    check_says(refusal(refused), "listen tcp " + endpoint + ": Address already in use");
  }
  CHECK_FALSE(fs::exists(dir.path() / "mine"));
}

TEST_CASE("the server refuses to listen on a port above 65535") {
  const TempDir dir;
  Flags flags{dir.path() / "mine"};
  flags.port += 65536;
  check_says(refusal(flags), "the port is above 65535");
}

TEST_CASE("the server refuses a data directory that is a file, or below one") {
  const TempDir dir;
  const fs::path file = dir.path() / "file";
  put_content(file, "mine");
  check_says(untouched_refusal({file}, dir.path()), file.string());
  check_says(untouched_refusal({file / "data"}, dir.path()), (file / "data").string());
  Flags flags{dir.path() / "data"};
  flags.more = {"--wal-dir=" + file.string()};
  check_says(refusal(flags), file.string());
  CHECK(content_of(file) == "mine");
}

TEST_CASE("a failed first start does not block the next start") {
  const TempDir dir;
  put_content(dir.path() / "file", "mine");
  Flags flags{dir.path() / "data"};
  flags.more = {"--wal-dir=" + (dir.path() / "file" / "wal").string()};
  check_says(refusal(flags), (dir.path() / "file").string());
  Server server{dir.path() / "data"};
  server.put("k", "v");
}

TEST_CASE("the server refuses an empty data directory that was begun for another member") {
  const TempDir dir;
  const fs::path data = dir.path() / "data";
  fs::create_directories(data / "member");
  {
    PosixDisk disk;
    WorkerThread executor{"home"};
    const SystemClock clock;
    const auto log = wal::Wal::create({disk, executor, clock}, {.dir = data / "member" / "wal"},
                                      {ClusterId{1}, MemberId{2}});
    REQUIRE(log.has_value());
  }
  check_says(refusal({data}), data.string() + " was initialized for a member with other peer URLs");
}

TEST_CASE("the server refuses a data directory that another server uses") {
  const TempDir dir;
  const fs::path data = dir.path() / "data";
  Server server{data};
  server.put("k", "v");
  check_says(refusal({data}), (data / "LOCK").string() + " is locked: another process uses");
  server.put("k", "v2");
}

TEST_CASE("the server refuses files that are corrupt, missing or of another kind") {
  const TempDir dir;
  const fs::path data = dir.path() / "data";
  fill(data);
  const fs::path backend = data / "member" / "table.db";
  const auto message = [&] { return untouched_refusal({data}, data); };

  SUBCASE("a byte in the middle of the log") {
    flip(first_segment(data), 6000);
    check_says(message(), first_segment(data).string());
  }
  SUBCASE("the log's first page") {
    flip(first_segment(data), 20);
    check_says(message(), first_segment(data).string());
  }
  SUBCASE("the backend's header") {
    flip(backend, 3);
    check_says(message(), backend.string() + ": file is not a database");
  }
  SUBCASE("the backend's first page") {
    flip(backend, 100);
    check_says(message(), backend.string() + ": database disk image is malformed");
  }
  SUBCASE("a table of another program") {
    put_content(backend, "");
    for (const char* suffix : {"-wal", "-shm"}) fs::remove(backend.string() + suffix);
    REQUIRE(
        run_command({"/usr/bin/sqlite3", backend.string(), "CREATE TABLE songs (title)"}).status ==
        0);
    check_says(message(), backend.string() + " is an SQLite file of another program");
  }
  SUBCASE("a user in the backend") {
    sqlite(backend, "INSERT INTO authUsers VALUES ('u', x'00')");
    check_says(message(), "does not match the manifest");
    sqlite(backend, "UPDATE meta SET value = 'void' WHERE key = 'quorate_moment'");
    check_says(message(), "cannot be used: auth: corrupt user");
  }
  SUBCASE("the WAL of the backend") {
    fs::remove_all(data / "member" / "wal");
    check_says(message(), "the WAL of " + backend.string() + " is missing: ");
  }
}

TEST_CASE("the server refuses a table that is missing, or older than its log") {
  const TempDir dir;
  const fs::path data = dir.path() / "data";
  const fs::path backend = data / "member" / "table.db";
  {
    // Write enough for several small segments, so that the first ones become obsolete.
    Server server{data, {"--wal-segment-bytes=1000000"}};
    server.put("k", "v");
    fs::copy_file(backend, dir.path() / "old.db");
    for (int i = 0; i < 20; ++i) server.put("k" + std::to_string(i), std::string(1'000'000, 'v'));
    // The first segment is deleted only after a checkpoint has made its rows durable.
    const auto deadline = std::chrono::steady_clock::now() + 60s;
    while (fs::exists(first_segment(data))) {
      REQUIRE(std::chrono::steady_clock::now() < deadline);
      server.put("k", "v");
    }
  }
  for (const char* suffix : {"", "-wal", "-shm"}) fs::remove(backend.string() + suffix);
  fs::remove(data / "member" / "snap" / "db");        // the backend's other name
  check_says(refusal({data}), "begins after entry");  // it has renewed the guard against etcd
  check_says(untouched_refusal({data}, data), "begins after entry");
  fs::copy_file(dir.path() / "old.db", backend);
  fs::remove(data / "member" / "snap" / "db");
  fs::create_hard_link(backend, data / "member" / "snap" / "db");
  check_says(untouched_refusal({data}, data), "begins after entry");
}

TEST_CASE("the server refuses certificates that cannot be used") {
  const TempDir dir;
  const Ca issuer{dir.path()};
  const auto one = issuer.issue("one");
  const auto two = issuer.issue("two");
  const fs::path nonsense = dir.path() / "nonsense.pem";
  put_content(nonsense, "-----BEGIN CERTIFICATE-----\nnonsense\n");
  const auto message = [&](const fs::path& cert, const fs::path& key, const fs::path& ca = {}) {
    Flags flags{dir.path() / "data"};
    const std::string url = "https://127.0.0.1:" + std::to_string(flags.port);
    flags.more = {"--listen-client-urls=" + url, "--advertise-client-urls=" + url,
                  "--cert-file=" + cert.string(), "--key-file=" + key.string()};
    if (!ca.empty()) flags.more.push_back("--trusted-ca-file=" + ca.string());
    const std::string said = untouched_refusal(flags, dir.path());
    return said;
  };
  check_says(message(dir.path() / "none.crt", one.key), (dir.path() / "none.crt").string());
  check_says(message(one.cert, dir.path() / "none.key"), (dir.path() / "none.key").string());
  check_says(message(nonsense, one.key), nonsense.string());
  check_says(message(one.cert, nonsense), nonsense.string());
  check_says(message(one.cert, two.key), two.key.string());
  check_says(message(one.cert, one.key, dir.path() / "none.pem"),
             (dir.path() / "none.pem").string());
  check_says(message(one.cert, one.key, nonsense), nonsense.string());
}

TEST_CASE("the server refuses token settings that cannot be used") {
  const TempDir dir;
  const fs::path nonsense = dir.path() / "nonsense.pem";
  put_content(nonsense, "nonsense");
  const auto message = [&](const std::string& token) {
    Flags flags{dir.path() / "data"};
    flags.more = {"--auth-token=" + token};
    return untouched_refusal(flags, dir.path());
  };
  for (const char* bad : {"", "other", "jwt", "jwt,", "simple,", "jwt,sign-method=none",
                          "jwt,sign-method=RS256,ttl=soon"}) {
    CAPTURE(bad);
    check_says(message(bad),
               std::string{"--auth-token: expected 'simple', or 'jwt' with valid options: "} + bad);
  }
  const std::string key = (dir.path() / "none.pem").string();
  check_says(message("jwt,sign-method=RS256,priv-key=" + key),
             "--auth-token: cannot read the key file " + key);
  check_says(message("jwt,sign-method=RS256,priv-key=" + dir.path().string()),
             "--auth-token: cannot read the key file " + dir.path().string());
  check_says(message("jwt,sign-method=RS256"), "--auth-token: auth: missing key data");
  check_says(message("jwt,sign-method=RS256,priv-key=" + nonsense.string()), "--auth-token: auth:");
  CHECK_FALSE(fs::exists(dir.path() / "data"));
}

TEST_CASE("the server refuses unknown flags, and values that contradict each other") {
  const TempDir dir;
  Flags flags{dir.path() / "data"};
  flags.more = {"--nope"};
  const auto unknown = run_command(flags.words());
  CHECK(unknown.status == 2);
  CHECK(unknown.err.starts_with("flag provided but not defined: -nope\n"));
  flags.more = {"--election-timeout=1"};
  const auto contradiction = run_command(flags.words());
  CHECK(contradiction.status == 1);
  CHECK(contradiction.err.starts_with("quorate: --election-timeout must span five heartbeats"));
  CHECK_FALSE(fs::exists(flags.data));
}
