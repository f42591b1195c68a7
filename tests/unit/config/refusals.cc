#include "tests/unit/config/refusals.h"

#include <iterator>

namespace quorate::config {
namespace {

using Refusals = std::vector<Refusal>;

// One flag with a value that cannot be read.
Refusal value(const std::string& flag, const std::string& text, const std::string& why) {
  return {{"--" + flag + "=" + text},
          {},
          2,
          "invalid value \"" + text + "\" for flag -" + flag + ": " + why,
          flag};
}

Refusals syntax() {
  return {
      {{"---x"}, {}, 2, "bad flag syntax: ---x", "---x"},
      {{"-=x"}, {}, 2, "bad flag syntax: -=x", "-=x"},
      {{"--=x"}, {}, 2, "bad flag syntax: --=x", "--=x"},
      {{"--nope"}, {}, 2, "flag provided but not defined: -nope", "nope"},
      {{"--nope=1"}, {}, 2, "flag provided but not defined: -nope", "nope"},
      {{"-name"}, {}, 2, "flag needs an argument: -name", "name"},
      {{"--name"}, {}, 2, "flag needs an argument: -name", "name"},
      {{"--pre-vote=x"},
       {},
       2,
       "invalid boolean value \"x\" for -pre-vote: parse error",
       "pre-vote"},
      {{"--pre-vote="}, {}, 2, "invalid boolean value \"\" for -pre-vote: parse error", "pre-vote"},
      {{"foo"}, {}, 1, "\"foo\" is not a valid flag"},
      {{"-"}, {}, 1, "\"-\" is not a valid flag"},
      {{"--", "--name"}, {}, 1, "\"--name\" is not a valid flag"},
      {{"--pre-vote", "false"},
       {},
       1,
       "\"false\" is not a valid flag; write --pre-vote=true or --pre-vote=false"},
      value("quota-backend-bytes", "08", "parse error"),
      value("quota-backend-bytes", "9223372036854775808", "value out of range"),
      value("snapshot-count", "-1", "parse error"),
      value("snapshot-count", "18446744073709551616", "value out of range"),
      value("heartbeat-interval", "99999999999999999999", "value out of range"),
      value("heartbeat-interval", "100ms", "parse error"),
      value("grpc-keepalive-min-time", "1", "parse error"),
      value("grpc-keepalive-min-time", "", "parse error"),
      value("max-concurrent-streams", "4294967296", "value out of range; write a whole number"),
      value("max-concurrent-streams", "x", "invalid syntax; write a whole number"),
      value("listen-client-urls", "localhost", "\"localhost\" does not begin with http://"),
      value("listen-peer-urls", "http://a:1,", "\"http://a:1,\" has an empty item"),
      value("cors", "http://x", "\"http://x\" must name a host and a port"),
      value("cors", "", "\"\" does not begin with http://"),
      value("initial-cluster-state", "x", "invalid value"),
      value("discovery-fallback", "x", "invalid value"),
      value("proxy", "x", "invalid value"),
      {{"--v2-deprecation=soon"},
       {},
       2,
       "invalid value \"soon\" for flag -v2-deprecation: invalid value \"soon\""},
      {{"--feature-gates=Foo=true"}, {}, 2, "there is no feature Foo"},
      {{"--feature-gates=AllAlpha"}, {}, 2, "write AllAlpha=true or AllAlpha=false"},
  };
}

Refusals environment() {
  return {
      {{},
       {"ETCD_HEARTBEAT_INTERVAL=x"},
       1,
       "invalid value \"x\" for ETCD_HEARTBEAT_INTERVAL: parse error",
       "ETCD_HEARTBEAT_INTERVAL"},
      {{},
       {"ETCD_PRE_VOTE=x"},
       1,
       "invalid value \"x\" for ETCD_PRE_VOTE: parse error",
       "ETCD_PRE_VOTE"},
      {{},
       {"ETCD_LISTEN_CLIENT_URLS=x"},
       1,
       "ETCD_LISTEN_CLIENT_URLS: \"x\" does not begin with http://",
       "ETCD_LISTEN_CLIENT_URLS"},
      {{"--name=y"}, {"ETCD_NAME=x"}, 1, "ETCD_NAME conflicts with its flag", "ETCD_NAME"},
      {{"--name=y"}, {"ETCD_NAME=y"}, 1, "ETCD_NAME conflicts with its flag", "ETCD_NAME"},
      {{"--name=y"}, {"ETCD_NAME="}, 1, "ETCD_NAME conflicts with its flag", "ETCD_NAME"},
  };
}

Refusals addresses() {
  return {
      {{"--listen-client-urls=http://127.0.0.1:0"},
       {},
       1,
       "--listen-client-urls needs --advertise-client-urls",
       "--advertise-client-urls"},
      {{"--listen-client-urls=http://example.com:2379", "--advertise-client-urls=http://a:1"},
       {},
       1,
       "needs an IP address or localhost in http://example.com:2379",
       "http://example.com:2379"},
      {{"--listen-client-urls=HTTP://Example.com:2379", "--advertise-client-urls=http://a:1"},
       {},
       1,
       "needs an IP address or localhost in http://Example.com:2379",
       "http://Example.com:2379"},
      {{"--listen-client-urls=http://h\xc3\xb4st:1", "--advertise-client-urls=http://a:1"},
       {},
       1,
       "needs an IP address or localhost in http://h%C3%B4st:1",
       "http://h%C3%B4st:1"},
      {{"--listen-client-urls=http://u:p@host:1?x=y#f", "--advertise-client-urls=http://a:1"},
       {},
       1,
       "needs an IP address or localhost in http://u:p@host:1?x=y#f",
       "http://u:p@host:1?x=y#f"},
      {{"--listen-client-urls=https://b:2, http://a:1 ,http://a:1",
        "--advertise-client-urls=http://a:1"},
       {},
       1,
       "needs an IP address or localhost in http://a:1",
       "http://a:1"},
      {{"--listen-metrics-urls=http://example.com:2379"},
       {},
       1,
       "needs an IP address or localhost in http://example.com:2379",
       "http://example.com:2379"},
      {{"--listen-peer-urls=http://:2380"},
       {},
       1,
       "needs an IP address or localhost in http://:2380",
       "http://:2380"},
      {{"--initial-advertise-peer-urls=http://:2380,http://a:1"},
       {},
       1,
       "--initial-advertise-peer-urls needs a host in http://:2380",
       "http://:2380"},
      {{"--advertise-client-urls=http://:2379"},
       {},
       1,
       "--advertise-client-urls needs a host in http://:2379"},
  };
}

Refusals combinations() {
  return {
      {{"--discovery-srv=x", "--discovery=http://x"},
       {},
       1,
       "keep only one of --initial-cluster, --discovery",
       "discovery"},
      {{"--discovery=http://x/y", "--initial-cluster=default=http://localhost:2380"},
       {},
       1,
       "keep only one of --initial-cluster, --discovery",
       "discovery"},
      {{"--discovery-endpoints=a:1", "--discovery-srv=x"},
       {},
       1,
       "keep only one of --initial-cluster, --discovery"},
      {{"--discovery-token=x"},
       {},
       1,
       "--discovery-token and --discovery-endpoints need each other"},
      {{"--discovery-token=x", "--discovery-endpoints=a,,b"},
       {},
       1,
       "--discovery-endpoints has an empty item"},
      {{"--discovery-fallback=proxy"}, {}, 1, "write --discovery-fallback=exit"},
      {{"--heartbeat-interval=0"},
       {},
       1,
       "--heartbeat-interval must be at least 1 (set to 0)",
       "--heartbeat-interval"},
      {{"--election-timeout=0"},
       {},
       1,
       "--election-timeout must span five heartbeats: raise it from 0 to 500",
       "--election-timeout"},
      {{"--heartbeat-interval=300"},
       {},
       1,
       "raise it from 1000 to 1500, or lower --heartbeat-interval",
       "--election-timeout"},
      {{"--election-timeout=50001"},
       {},
       1,
       "--election-timeout must be at most 50000 (set to 50001)",
       "--election-timeout"},
  };
}

Refusals policies() {
  return {
      {{"--auto-compaction-mode=foo"},
       {},
       1,
       "--auto-compaction-mode cannot be \"foo\"",
       "auto-compaction-mode"},
      {{"--auto-compaction-mode="}, {}, 1, "--auto-compaction-mode cannot be \"\""},
      {{"--compact-hash-check-time=0"},
       {},
       1,
       "--compact-hash-check-time must be at least 1ns (set to 0s)"},
      {{"--client-threads=257"}, {}, 1, "--client-threads must be at most 256 (set to 257)"},
      {{"--reader-threads=1000000"},
       {},
       1,
       "--reader-threads must be at most 256 (set to 1000000)"},
      {{"--feature-gates=LeaseCheckpointPersist=true"},
       {},
       1,
       "add LeaseCheckpoint=true to --feature-gates"},
      {{"--tls-min-version=TLS1.1"},
       {},
       1,
       "--tls-min-version cannot be \"TLS1.1\"; write TLS1.2 or TLS1.3"},
      {{"--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"},
       {},
       1,
       "is above --tls-max-version=TLS1.2"},
      {{"--tls-min-version=TLS1.3", "--cipher-suites=TLS_AES_128_GCM_SHA256"},
       {},
       1,
       "--cipher-suites applies only to TLS 1.2"},
      {{"--enable-distributed-tracing", "--distributed-tracing-sampling-rate=-1"},
       {},
       1,
       "--distributed-tracing-sampling-rate must be at least 0 (set to -1)"},
      {{"--compaction-batch-limit=5", "--experimental-compaction-batch-limit=5"},
       {},
       1,
       "remove --experimental-compaction-batch-limit"},
      {{"--experimental-initial-corrupt-check", "--feature-gates=InitialCorruptCheck=false"},
       {},
       1,
       "remove --experimental-initial-corrupt-check"},
  };
}

Refusals logging() {
  return {
      {{"--logger=foo"}, {}, 1, "--logger cannot be \"foo\"", "logger"},
      {{"--logger=capnslog"}, {}, 1, "--logger cannot be \"capnslog\""},
      {{"--log-outputs=default,stderr"},
       {},
       1,
       "--log-outputs cannot combine default with other outputs",
       "default"},
      {{"--log-outputs=/nonexistent/x"},
       {},
       1,
       "open sink \"/nonexistent/x\": open /nonexistent/x: no such file or directory",
       "/nonexistent/x"},
      {{"--log-level=foo"}, {}, 2, "--log-level cannot be \"foo\"; write debug, info, warn"},
      {{"--log-format=x"}, {}, 1, "write json or console"},
      {{"--enable-log-rotation"}, {}, 1, "name exactly one in --log-outputs"},
      {{"--enable-log-rotation", "--log-outputs=/tmp/a,/tmp/b"},
       {},
       1,
       "name exactly one in --log-outputs"},
      {{"--enable-log-rotation", "--log-outputs=/nonexistent/x", "--log-rotation-config-json={"},
       {},
       1,
       "--log-rotation-config-json: \"{\" is not valid JSON"},
      {{"--enable-log-rotation", "--log-outputs=/nonexistent/x",
        "--log-rotation-config-json={\"maxsize\":\"1\"}"},
       {},
       1,
       "maxsize must be a whole number"},
      {{"--config-file=/nonexistent"},
       {},
       1,
       "open /nonexistent: no such file or directory",
       "/nonexistent"},
      {{"--config-file=/tmp"}, {}, 1, "read /tmp: is a directory", "/tmp"},
      {{},
       {"ETCD_CONFIG_FILE=/nonexistent"},
       1,
       "open /nonexistent: no such file or directory",
       "/nonexistent"},
  };
}

// Errors that are found just before the ports are opened.
Refusals start() {
  const Refusals found{
      {{"--cipher-suites=FOO"}, {}, 1, "--cipher-suites has the unknown name \"FOO\"", "FOO"},
      {{"--cipher-suites="}, {}, 1, "--cipher-suites has the unknown name \"\"", "cipher"},
      {{"--listen-client-urls=https://127.0.0.1:0"},
       {},
       1,
       "https://127.0.0.1:0 needs a certificate: set --cert-file and --key-file",
       "https://127.0.0.1:0"},
      {{"--listen-peer-urls=https://127.0.0.1:0"},
       {},
       1,
       "needs a certificate: set --peer-cert-file and --peer-key-file",
       "127.0.0.1:"},
      {{"--listen-peer-urls=https://127.0.0.1:0", "--peer-cert-file=x"},
       {},
       1,
       "--peer-cert-file and --peer-key-file need each other",
       "key"},
      {{"--listen-peer-urls=https://127.0.0.1:0", "--peer-cert-file=x", "--peer-key-file=y",
        "--peer-cert-allowed-cn=a", "--peer-cert-allowed-hostname=b,c"},
       {},
       1,
       "remove --peer-cert-allowed-cn or --peer-cert-allowed-hostname"},
      {{"--peer-cert-file=/nonexistent/x", "--peer-key-file=/nonexistent/x"},
       {},
       1,
       "open /nonexistent/x: no such file or directory",
       "/nonexistent/x"},
      {{"--peer-trusted-ca-file=/nonexistent/x"},
       {},
       1,
       "open /nonexistent/x: no such file or directory",
       "/nonexistent/x"},
      {{"--peer-cert-file=/nonexistent/x"},
       {},
       1,
       "--peer-cert-file and --peer-key-file need each other",
       "key"},
      {{"--listen-metrics-urls=https://127.0.0.1:0"},
       {},
       1,
       "https://127.0.0.1:0 needs a certificate"},
      {{"--listen-client-http-urls=http://127.0.0.1:0"},
       {},
       1,
       "--listen-client-urls already has http://127.0.0.1:0"},
      {{"--auto-compaction-retention=1x"},
       {},
       1,
       "--auto-compaction-retention cannot be \"1x\"",
       "1x"},
      {{"--auto-compaction-retention=1h1"},
       {},
       1,
       "--auto-compaction-retention cannot be \"1h1\"",
       "1h1"},
      {{"--auto-compaction-mode=revision", "--auto-compaction-retention=x"},
       {},
       1,
       "--auto-compaction-retention cannot be \"x\"",
       "\"x\""},
  };
  // Listen on port 0, which is always free.
  Refusals all;
  for (Refusal refusal : found) {
    std::vector<std::string> args{"--listen-peer-urls=http://127.0.0.1:0",
                                  "--listen-client-urls=http://127.0.0.1:0",
                                  "--advertise-client-urls=http://a:1"};
    args.insert(args.end(), refusal.args.begin(), refusal.args.end());
    refusal.args = args;
    all.push_back(refusal);
  }
  return all;
}

// Errors in the cluster settings that a first start needs.
Refusals first_start() {
  const std::string peer = "--initial-advertise-peer-urls=http://127.0.0.1:2380";
  const std::string client = "--listen-client-urls=http://127.0.0.1:0";
  const std::string listen = "--listen-peer-urls=http://127.0.0.1:0";
  const std::string advertise = "--advertise-client-urls=http://a:1";
  const Refusals found{
      {{"--name=a", "--initial-cluster=b=http://localhost:2380"},
       {},
       1,
       "--initial-cluster has no member \"a\"",
       "\"a\""},
      {{"--name=a", "--initial-cluster=a"}, {}, 1, "Each member has the form NAME=URL", "URL"},
      {{peer},
       {},
       1,
       "--initial-cluster has default=http://localhost:2380, which "
       "--initial-advertise-peer-urls=http://127.0.0.1:2380 lacks",
       "default=http://localhost:2380"},
      {{"--name=a", "--initial-cluster=a=http://localhost:2380,b=http://localhost:2380"},
       {},
       1,
       "--initial-cluster has http://localhost:2380 twice",
       "http://localhost:2380"},
      {{"--name=a", "--initial-cluster=b=http://localhost:2380",
        "--initial-cluster-state=existing"},
       {},
       1,
       "--initial-cluster has no member \"a\"",
       "\"a\""},
      {{"--discovery-srv-name=x"},
       {},
       1,
       "--initial-cluster has no member \"default\"",
       "\"default\""},
      {{"--discovery-srv=x"},
       {},
       1,
       "--discovery-srv: no SRV records for _etcd-server-ssl (lookup _etcd-server-ssl._tcp.x: no "
       "such host) and no SRV records for _etcd-server ("},
  };
  Refusals all;
  for (Refusal refusal : found) {
    refusal.args.insert(refusal.args.end(), {listen, client, advertise});
    all.push_back(refusal);
  }
  return all;
}

}  // namespace

std::vector<Refusal> refusals() {
  Refusals all;
  for (const auto part :
       {syntax, environment, addresses, combinations, policies, logging, start, first_start}) {
    Refusals some = part();
    std::move(some.begin(), some.end(), std::back_inserter(all));
  }
  return all;
}

}  // namespace quorate::config
