#include "server/config/flags/file.h"

#include <algorithm>
#include <fstream>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"
#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;
using namespace std::chrono_literals;

namespace {

using Texts = std::vector<std::string>;

Tried try_file(const std::string& text, std::vector<std::string> args = {},
               const std::vector<std::string>& environment = {}) {
  const TempDir dir;
  const std::string path = dir.file("etcd.yaml");
  std::ofstream{path, std::ios::binary} << text;
  args.push_back("--config-file=" + path);
  return try_load(args, environment);
}

Config from_file(const std::string& text) {
  const Tried tried = try_file(text);
  if (tried.error) FAIL(std::string{tried.error->what()});
  return *tried.config;
}

std::string error_of(const std::string& text) {
  const Tried tried = try_file(text);
  return tried.error ? tried.error->what() : "";
}

}  // namespace

TEST_CASE("a YAML file sets everything under etcd's keys") {
  const Config c = from_file(R"(
name: 'n1'
data-dir: /data
snapshot-count: 5000
heartbeat-interval: 200
election-timeout: 1500
quota-backend-bytes: 8589934592
listen-client-urls: http://127.0.0.1:2, http://127.0.0.1:1
advertise-client-urls: http://a:1
cors: "*"
host-whitelist: b,a
initial-cluster-state: existing
grpc-keepalive-min-time: 10000000000
watch-progress-notify-interval: 5000000000
auto-compaction-retention: 8
strict-reconfig-check: false
unknown-key: {deep: [1, 2]}
wal-dir: ~
log-outputs: [stdout, /dev/null]
cipher-suites: [TLS_AES_256_GCM_SHA384, TLS_AES_128_GCM_SHA256]
feature-gates: InitialCorruptCheck=true
experimental-corrupt-check-time: 3600000000000
client-transport-security:
  cert-file: c.pem
  key-file: k.pem
  client-cert-auth: true
  trusted-ca-file: ca.pem
  allowed-hostname: [h1, h2]
peer-transport-security:
  auto-tls: true
  client-cert-auth: true
  allowed-cn: [member]
  skip-client-san-verification: true
socket-options:
  reuse-port: true
)");
  CHECK(c.member.name == "n1");
  CHECK(c.raft.snapshot_count == 5000);
  CHECK(c.raft.heartbeat_interval == 200ms);
  CHECK(c.storage.quota_backend_bytes == 8'589'934'592);
  CHECK(url_texts(c.listen.client_urls) == Texts{"http://127.0.0.1:1", "http://127.0.0.1:2"});
  CHECK(c.http.host_whitelist == Texts{"a", "b"});
  CHECK(c.cluster.state == ClusterState::existing);
  CHECK(c.limits.keepalive_min_time == 10s);
  CHECK(c.http.watch_progress_notify_interval == 5s);
  CHECK(c.compaction.period == 8h);
  CHECK_FALSE(c.cluster.strict_reconfig_check);
  CHECK(c.member.wal_dir.empty());
  CHECK(c.log.outputs == Texts{"/dev/null", "stdout"});
  CHECK(c.tls_policy.cipher_suites == Texts{"TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256"});
  CHECK(c.features.enabled(Feature::initial_corrupt_check));
  CHECK(c.checks.corrupt_check_time == 1h);
  CHECK(c.client_tls.cert_file == "c.pem");
  CHECK(c.client_tls.client_cert_auth);
  CHECK(c.client_tls.allowed_hostnames == Texts{"h1", "h2"});
  CHECK(c.peer_tls.auto_tls);
  CHECK(c.peer_tls.allowed_cns == Texts{"member"});
  CHECK(c.peer_tls.skip_client_san_verification);
  CHECK(c.listen.reuse_port);
}

TEST_CASE("JSON, also with tabs, is a configuration file too") {
  const Config c =
      from_file("{\n\t\"name\": \"n1\",\n\t\"snapshot-count\": 7,\n\t\"pre-vote\": false\n}\n");
  CHECK(c.member.name == "n1");
  CHECK(c.raft.snapshot_count == 7);
  CHECK_FALSE(c.raft.pre_vote);
}

TEST_CASE("the settings of the discovery client are in maps of their own") {
  const Config c = from_file(R"(
discovery-config:
  token: t
  client:
    endpoints: [b:1, a:1]
    dial-timeout: 1000000000
    secure: {cert: c.pem, insecure-transport: false}
    auth: {username: u, password: p}
)");
  CHECK(c.discovery.endpoints == Texts{"a:1", "b:1"});
  CHECK(c.discovery.token == "t");
  CHECK(c.discovery.dial_timeout == 1s);
  CHECK(c.discovery.cert_file == "c.pem");
  CHECK_FALSE(c.discovery.insecure_transport);
  CHECK(c.discovery.user == "u");
  CHECK(c.cluster.initial_cluster.empty());
}

TEST_CASE("an empty file and an empty map leave the defaults") {
  for (const char* text : {"", "# nothing\n", "{}", "---\n"}) {
    CAPTURE(text);
    CHECK(from_file(text).member.name == "default");
  }
}

TEST_CASE("with a file, flags and variables count for nothing and do not conflict") {
  const Tried tried =
      try_file("name: f\n", {"--name=x", "--election-timeout=1", "--pre-vote=false"},
               {"ETCD_NAME=y", "ETCD_HEARTBEAT_INTERVAL=nonsense"});
  REQUIRE(tried.config.has_value());
  CHECK(tried.config->member.name == "f");
  CHECK(tried.config->raft.pre_vote);
  CHECK(tried.config->cluster.initial_cluster == "f=http://localhost:2380");
  CHECK(std::any_of(tried.log.begin(), tried.log.end(), [](const std::string& line) {
    return line.find(
               "read the configuration file, which replaces all flags and "
               "variables\",\"path\":\"") != std::string::npos;
  }));
}

TEST_CASE("listen-client-urls in a file leaves the advertised URLs at their default") {
  const Config c = from_file("listen-client-urls: http://127.0.0.1:1\n");
  CHECK(url_texts(c.cluster.advertise_client_urls) == Texts{"http://localhost:2379"});
}

TEST_CASE("keys that are unknown or in the wrong place get a warning") {
  const Tried tried = try_file(
      "cert-file: x\nraft-read-timeout: 10s\nbackup_dir: b\nsocket-options: {reuse: true}\n");
  REQUIRE(tried.config.has_value());
  CHECK(tried.config->client_tls.cert_file.empty());
  CHECK(warns(tried, R"("cert-file","reason":"Move it to client-transport-security/cert-file)"));
  for (const char* key : {"raft-read-timeout", "backup_dir", "socket-options/reuse"}) {
    CHECK_MESSAGE(warns(tried, std::string{R"("key":")"} + key + '"'), key);
  }
}

TEST_CASE("CRLs can be named in a file") {
  const Config c = from_file(
      "client-crl-file: y\npeer-crl-file: z\n"
      "client-transport-security: {client-cert-auth: true}\n"
      "peer-transport-security: {client-cert-auth: true}\n");
  CHECK(c.client_tls.crl_file == "y");
  CHECK(c.peer_tls.crl_file == "z");
}

TEST_CASE("flags and variables beside a file, and its settings without effect, get a warning") {
  const Tried tried =
      try_file("max-wals: 3\nclient-transport-security: {skip-client-san-verification: true}\n",
               {"--client-cert-auth"}, {"ETCD_NAME=y"});
  CHECK(warns(tried, R"(["--client-cert-auth","ETCD_NAME"])"));
  CHECK(warns(tried, R"("setting":"max-wals")"));
  CHECK(warns(tried, R"("setting":"client-transport-security/skip-client-san-verification")"));
}

TEST_CASE("whole numbers are accepted in every form that YAML has for them") {
  // Helm writes large numbers with an exponent.
  CHECK(from_file("quota-backend-bytes: 8.589934592e+09\n").storage.quota_backend_bytes ==
        8'589'934'592);
  for (const char* text : {"16", "1.6e1", "1.6e+01", "16.0", "160e-1", "+16", "0x10", "020",
                           "0b10000", "1_6", "\"16\"", "!!int \"16\"", "!!float 16"}) {
    CAPTURE(text);
    CHECK(from_file("snapshot-count: " + std::string{text} + "\n").raft.snapshot_count == 16);
  }
  CHECK(from_file("election-timeout: 2e+03\n").raft.election_timeout == 2000ms);
  CHECK(from_file("auto-compaction-mode: revision\nauto-compaction-retention: 1e+07\n")
            .compaction.revisions == 10'000'000);
}

TEST_CASE("booleans are YAML's words, also in quotes") {
  for (const char* text : {"false", "False", "FALSE", "no", "off", "n", "\"false\"", "'no'"}) {
    CAPTURE(text);
    CHECK_FALSE(from_file("pre-vote: " + std::string{text} + "\n").raft.pre_vote);
  }
}

TEST_CASE("durations are numbers of nanoseconds, or texts") {
  for (const char* text : {"7000000000", "7e+09", "7s", "\"7s\"", "7000ms"}) {
    CAPTURE(text);
    CHECK(from_file("grpc-keepalive-min-time: " + std::string{text} + "\n")
              .limits.keepalive_min_time == 7s);
  }
}

// etcd behaves so because Go's JSON decoder receives the keys in sorted order.
TEST_CASE("keys are found in any letter case, and the last of several counts") {
  CHECK_FALSE(from_file("Pre-Vote: false\n").raft.pre_vote);
  CHECK(from_file("Client-Transport-Security:\n  CERT-file: x\n").client_tls.cert_file == "x");
  CHECK(from_file("name: a\nname: b\n").member.name == "b");
  CHECK(from_file("name: a\nNAME: b\n").member.name == "a");
  CHECK(from_file("NAME: b\nname: a\n").member.name == "a");
}

TEST_CASE("a map can begin with the entries of another") {
  const Config c = from_file(
      "tls: &tls {cert-file: /dev/null, key-file: /dev/zero}\n"
      "client-transport-security: {<<: *tls, key-file: own}\n"
      "peer-transport-security: *tls\n");
  CHECK(c.client_tls.cert_file == "/dev/null");
  CHECK(c.client_tls.key_file == "own");
  CHECK(c.peer_tls.key_file == "/dev/zero");
}

TEST_CASE("of several merged maps, the first one wins") {
  CHECK(from_file("a: &a {name: a}\nb: &b {name: b}\n<<: [*a, *b]\n").member.name == "a");
}

TEST_CASE("a value that begins with a star needs quotes, and the error says so") {
  for (const char* file : {"host-whitelist: *.example.com\n", "cors: *\n", "cors: *a\n"}) {
    CHECK(error_of(file).ends_with("quote a value that begins with *"));
  }
}

TEST_CASE("aliases may repeat 1 MiB") {
  const auto many = [](const std::string& item, int count) {
    std::string list = "[";
    for (int i = 0; i < count; ++i) list += item + ',';
    return list + "]\n";
  };
  const std::string text = "a: &a " + std::string(1000, 'x') + '\n';
  CHECK(error_of(text + "b: " + many("*a", 1000)) == "");
  for (const std::string& file :
       {text + "cors: " + many("*a", 1100), text + "b: &b {c: [*b]}\n",
        "a: &a " + many("[]", 1000) + "b: " + many("*a", 1100),
        "a: [&a " + many("x", 100) + ", &b " + many("*a", 100) + ", " + many("*b", 100) + "]"}) {
    CHECK(error_of(file).ends_with(": aliases repeat more than 1 MiB; use fewer aliases"));
  }
}

TEST_CASE("forms that libyaml refuses, but that etcd or JSON allows, keep their meaning") {
  for (const char* text :
       {"name: 'n1'\n\t\n\t# comment\n", "\ufeff\ufeffname: n1\n", "\t{\"name\": \"n1\"}\n\t\n",
        "name:\n  \tn1\n", "list:\n-\ta\nname: n1\n", "{name: n1, wal-dir:}",
        "a: \"\\'\"\nname: n1\n", "name: n1\n---\n@ [\n", "a: &x 1\nb: &x n1\nname: *x\n",
        "# größe\u2028{name: n1, wal-dir:}", "# a\u2028wal-dir:\n\nname: n1\n"}) {
    CAPTURE(std::string{text});
    CHECK(from_file(text).member.name == "n1");
  }
}

TEST_CASE("YAML that etcd refuses is refused with the line") {
  for (const std::string line : {"# \x1b[0m", "data-dir: a\x7f", "cors: [a, ::1]", "cors: [a,,b]",
                                 ": a", "a: &n.1 b", "# a\rb: c: d"}) {
    const std::string number = line.find('\r') == std::string::npos ? "2" : "3";
    CHECK_MESSAGE(error_of("name: größe\n" + line + '\n')
                      .starts_with("error converting YAML to JSON: yaml: line " + number + ": "),
                  line);
  }
  CHECK(error_of("# \x1b[0m\n").ends_with("control characters are not allowed; remove U+001B"));
}

TEST_CASE("each line after the end of the settings gets a warning") {
  for (const char* text : {" name: a\n# b\ndata-dir: c\n", "{\"name\": \"a\"\n\n}, data-dir: c",
                           "name: a\n---\ndata-dir: c\n"}) {
    CAPTURE(text);
    const Tried tried = try_file(text);
    REQUIRE(tried.config.has_value());
    CHECK(warns(tried, "line 3"));
  }
  for (const char* text : {" name: a\n data-dir: c", "{name: a}\n# b\n", "---\nname: a\n...\n"}) {
    CHECK_MESSAGE(!warns(try_file(text), "ignored a key"), text);
  }
}

TEST_CASE("a setting that protects access must not follow the end of the settings") {
  for (const std::string start : {" name: a\n", "{name: a}\n", "name: a\n---\n"}) {
    for (const char* rest :
         {"root-password-file: p", "client-transport-security:\n  client-cert-auth: true\n",
          "peer-transport-security: {trusted-ca-file: ca}", "\"enable-v2\": false,",
          "host-whitelist:\n- a\n"}) {
      CHECK_MESSAGE(error_of(start + rest).find("protects access") != std::string::npos, rest);
    }
    CHECK(error_of(start + "client-transport-security:\n  cert-file: # none\n  auto-tls: false\n"
                           "  trusted-ca-file: ''\ncors: http://a:1\nenable-v2: true\n") == "");
  }
  CHECK(error_of("host-whitelist: a\n---\nhost-whitelist: b\n") == "");
}

TEST_CASE("only a bare null leaves the default") {
  for (const std::string null : {"", "~", "null", "Null", "NULL"}) {
    CHECK(from_file("name: " + null + "\n").member.name == "default");
  }
  CHECK(from_file("name: 'null'\n").member.name == "null");
  CHECK(from_file("name: !!str null\n").member.name == "null");
}

TEST_CASE("a file is read as editors save it") {
  using namespace std::string_literals;
  const std::string text = "name: n1\npre-vote: false\t# no\n";
  const auto with_line_ends = [&](const std::string& end) {
    std::string out;
    for (const char c : text) out += c == '\n' ? end : std::string{c};
    return out;
  };
  std::string utf16 = "\xff\xfe";
  for (const char c : text) utf16 += {c, '\0'};
  for (const std::string& bytes :
       {text, "\xef\xbb\xbf" + text, with_line_ends("\r\n"), with_line_ends("\r\r\n"),
        with_line_ends("\n\r"), with_line_ends("\n# a\r"), text.substr(0, text.size() - 1) + '\r',
        with_line_ends("\r"), utf16, text.substr(0, text.size() - 1)}) {
    const Config c = from_file(bytes);
    CHECK(c.member.name == "n1");
    CHECK_FALSE(c.raft.pre_vote);
  }
  CHECK(error_of("name: n1\n# caf\xe9\n")
            .ends_with("line 2: this is not UTF-8; save the file in "
                       "that encoding"));
}

TEST_CASE("values of the wrong kind are refused with the place and what is expected") {
  CHECK(
      error_of("name: n\ngrpc-keepalive-min-time: soon\n") ==
      "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal string into Go struct "
      "field configYAML.Config.grpc-keepalive-min-time of type time.Duration (line 2: a number of "
      "nanoseconds or a duration such as 10s is expected)");
  CHECK(error_of("snapshot-count: \"5k\"\n")
            .find("cannot unmarshal string into Go struct field "
                  "configYAML.Config.snapshot-count of type uint64") != std::string::npos);
  CHECK(error_of("snapshot-count: 1.5\n").find("cannot unmarshal number 1.5 into") !=
        std::string::npos);
  CHECK(error_of("quota-backend-bytes: 1e30\n").find("cannot unmarshal number 1e30 into") !=
        std::string::npos);
  CHECK(error_of("pre-vote: 1\n").find("cannot unmarshal number 1 into") != std::string::npos);
  CHECK(error_of("pre-vote: \"maybe\"\n").find("cannot unmarshal string into") !=
        std::string::npos);
  CHECK(error_of("name: {a: b}\n").find("cannot unmarshal object into") != std::string::npos);
  CHECK(error_of("name: [[a]]\n").find("cannot unmarshal array into") != std::string::npos);
  CHECK(error_of("snapshot-count: true\n").find("cannot unmarshal bool into") != std::string::npos);
  CHECK(error_of("snapshot-count: -5\n")
            .starts_with(
                "invalid value \"-5\" for snapshot-count: parse error; write a whole number"));
  CHECK(error_of("client-transport-security: c.pem\n")
            .find("cannot unmarshal string into Go struct field "
                  "configYAML.Config.client-transport-security (line 1: a map is expected)") !=
        std::string::npos);
}

TEST_CASE("a file that is not YAML, or not a map, is refused with the line") {
  CHECK(
      error_of("name: a\n  bad: [\n").starts_with("error converting YAML to JSON: yaml: line 2: "));
  CHECK(error_of("client-transport-security:\n\tcert-file: x\n")
            .ends_with("line 2: the line is indented with a tab; use spaces"));
  CHECK(
      error_of("name:\u00a0n1\n").ends_with("line 1: found a no-break space; use a regular space"));
  CHECK(error_of("name: \"a\nclient-transport-security:\n  client-cert-auth: true\n")
            .ends_with("line 1: missing closing quote"));
  CHECK(error_of("just text\n").find("cannot unmarshal string into Go value of type") !=
        std::string::npos);
  CHECK(error_of(std::string(2'000'000, '#')).find("exceeds the size limit") != std::string::npos);
  CHECK(error_of(std::string(100'000, '[')).starts_with("error converting YAML to JSON: "));
}

TEST_CASE("a bad URL and a bad cluster state have texts of their own") {
  const Tried tried = try_file("listen-client-urls: x\n");
  REQUIRE(tried.error.has_value());
  CHECK(tried.error->exit_code == 1);
  CHECK(tried.error->err.starts_with(
      "invalid value for listen-client-urls: \"x\" does not begin with http://"));
  CHECK(tried.log.empty());
  CHECK(error_of("initial-cluster-state: foo\n") ==
        "--initial-cluster-state cannot be \"foo\"; write new or existing");
  CHECK(from_file("initial-cluster-state: \"\"\n").cluster.state == ClusterState::fresh);
}
