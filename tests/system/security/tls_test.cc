// TLS on the client port, seen from curl, etcdctl and quoratectl.
#include <doctest/doctest.h>

#include "tests/support/peers/certificates.h"
#include "tests/support/peers/command.h"
#include "tests/support/peers/etcd_process.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate::test;

namespace {

// Two CAs; the server has a certificate of the first.
struct Certificates {
  quorate::TempDir dir;
  Ca ours{dir.path(), "ours"};
  Ca other{dir.path(), "other"};
  CertificateFiles server = ours.issue("server");
  CertificateFiles client = ours.issue("client");
  CertificateFiles stranger = other.issue("stranger");
};

const Certificates& certificates() {
  static const Certificates all;
  return all;
}

struct Server {
  explicit Server(std::vector<std::string> flags, const std::string& scheme = "https")
      : process{options(std::move(flags), scheme)} {}

  static EtcdProcess::Options options(std::vector<std::string> flags, const std::string& scheme) {
    EtcdProcess::Options out;
    out.program = QUORATE;
    out.client_scheme = scheme;
    out.more_flags = std::move(flags);
    out.more_flags.push_back("--cert-file=" + certificates().server.cert.string());
    out.more_flags.push_back("--key-file=" + certificates().server.key.string());
    return out;
  }
  [[nodiscard]] std::string url(const std::string& scheme) const {
    return scheme + "://" + process.endpoint();
  }
  void wait_until_ready(const std::string& scheme, const std::vector<std::string>& flags) const {
    std::vector<std::string> words{QUORATECTL, "--endpoints=" + url(scheme), "get", "x"};
    words.insert(words.end(), flags.begin(), flags.end());
    const auto result = run_command(words);
    REQUIRE_MESSAGE(result.status == 0, result.err, process.log());
  }

  EtcdProcess process;
};

std::vector<std::string> trusting(const Ca& ca) {
  return {"--cacert=" + ca.cert().string()};
}

std::vector<std::string> showing(const Ca& ca, const CertificateFiles& files) {
  auto flags = trusting(ca);
  flags.push_back("--cert=" + files.cert.string());
  flags.push_back("--key=" + files.key.string());
  return flags;
}

// Puts with quoratectl, and with etcdctl if it is available. Both must have the same outcome.
bool can_put(const std::string& url, const std::vector<std::string>& flags,
             const std::string& timeout = "5s") {
  std::vector<std::string> words{QUORATECTL,
                                 "--endpoints=" + url,
                                 "--command-timeout=" + timeout,
                                 "--dial-timeout=" + timeout,
                                 "put",
                                 "k",
                                 "v"};
  words.insert(words.end(), flags.begin(), flags.end());
  const bool can = run_command(words).status == 0;
  if (const auto etcdctl = peer_program("etcdctl")) {
    words[0] = etcdctl->string();
    words.insert(words.begin(), {"/usr/bin/env", "ETCDCTL_API=3"});
    CHECK((run_command(words).status == 0) == can);
  }
  return can;
}

// Clients retry until their timeout, so use a short one where a refusal is expected.
bool is_kept_out(const std::string& url, const std::vector<std::string>& flags) {
  return !can_put(url, flags, "300ms");
}

// curl's exit status (https://curl.se/libcurl/c/libcurl-errors.html) and what -w asked for.
struct CurlResult {
  int status;
  std::string text;
};
CurlResult curl(const std::string& url, const std::vector<std::string>& flags = {},
                const std::string& write_out = "%{http_code} %{http_version}") {
  std::vector<std::string> words{"/usr/bin/curl", "-sS", "--max-time", "5", "-o",
                                 "/dev/null",     "-w",  write_out};
  words.insert(words.end(), flags.begin(), flags.end());
  words.push_back(url + "/version");
  const auto result = run_command(words);
  return {result.status, result.out};
}

std::vector<std::string> curl_flags(const Ca& ca) {
  return {"--cacert", ca.cert().string()};
}
std::vector<std::string> curl_flags(const Ca& ca, const CertificateFiles& files) {
  return {"--cacert", ca.cert().string(), "--cert", files.cert.string(),
          "--key",    files.key.string()};
}

}  // namespace

TEST_CASE("a server with a certificate serves the clients that know its CA") {
  const auto& all = certificates();
  const Server server{{}};
  server.wait_until_ready("https", trusting(all.ours));
  CHECK(can_put(server.url("https"), trusting(all.ours)));
  CHECK(is_kept_out(server.url("https"), trusting(all.other)));
  // No client certificate is requested.
  CHECK(can_put(server.url("https"), showing(all.ours, all.stranger)));
  CHECK(curl(server.url("https"), curl_flags(all.ours)).text == "200 2");
  CHECK(curl(server.url("https"), curl_flags(all.other)).status == 60);
}

TEST_CASE("the protocol is chosen by ALPN; without it HTTP/1.1 and HTTP/2 are told apart") {
  const auto& all = certificates();
  const Server server{{}};
  server.wait_until_ready("https", trusting(all.ours));
  const auto ask = [&](std::vector<std::string> flags) {
    const auto ca = curl_flags(all.ours);
    flags.insert(flags.end(), ca.begin(), ca.end());
    return curl(server.url("https"), flags).text;
  };
  CHECK(ask({"--http2"}) == "200 2");
  CHECK(ask({"--http1.1"}) == "200 1.1");
  CHECK(ask({"--no-alpn"}) == "200 1.1");
  CHECK(ask({"--tlsv1.3"}) == "200 2");
  CHECK(ask({"--tls-max", "1.2"}) == "200 2");
  CHECK(ask({"--tls-max", "1.1"}) == "000 0");
}

TEST_CASE("a server with a CA asks every client for its certificate") {
  const auto& all = certificates();
  for (const bool says_so : {true, false}) {
    CAPTURE(says_so);
    std::vector<std::string> flags{"--trusted-ca-file=" + all.ours.cert().string()};
    if (says_so) flags.emplace_back("--client-cert-auth");
    const Server server{flags};
    server.wait_until_ready("https", showing(all.ours, all.client));
    const std::string url = server.url("https");
    CHECK(can_put(url, showing(all.ours, all.client)));
    CHECK(is_kept_out(url, trusting(all.ours)));
    CHECK(is_kept_out(url, showing(all.ours, all.stranger)));
    CHECK(curl(url, curl_flags(all.ours, all.client)).text == "200 2");
    CHECK(curl(url, curl_flags(all.ours)).status != 0);
    CHECK(curl(url, curl_flags(all.ours, all.stranger)).status != 0);
    CHECK(server.process.prints("rejected connection on client endpoint"));
  }
}

TEST_CASE("plain HTTP to a TLS port and TLS to a plain port get nowhere, and harm nobody") {
  const auto& all = certificates();
  const Server secure{{}};
  const Server plain{{}, "http"};
  secure.wait_until_ready("https", trusting(all.ours));
  plain.wait_until_ready("http", {});
  CHECK(curl(secure.url("http")).status != 0);
  CHECK(is_kept_out(secure.url("http"), {}));
  CHECK(curl(plain.url("https"), curl_flags(all.ours)).status == 35);
  CHECK(is_kept_out(plain.url("https"), trusting(all.ours)));
  CHECK(can_put(secure.url("https"), trusting(all.ours)));
  CHECK(can_put(plain.url("http"), {}));
}

TEST_CASE("one address with both schemes takes both") {
  const auto& all = certificates();
  const int port = free_port();
  const std::string address = "127.0.0.1:" + std::to_string(port);
  auto options =
      Server::options({"--listen-client-urls=http://" + address + ",https://" + address}, "https");
  options.client_port = port;
  const EtcdProcess process{options};
  const auto ready = run_command({QUORATECTL, "--endpoints=http://" + address, "get", "x"});
  REQUIRE_MESSAGE(ready.status == 0, ready.err, process.log());
  CHECK(can_put("http://" + address, {}));
  CHECK(can_put("https://" + address, trusting(all.ours)));
  CHECK(curl("http://" + address).text == "200 1.1");
  CHECK(curl("http://" + address, {"--http2-prior-knowledge"}).text == "415 2");  // gRPC only
  CHECK(curl("https://" + address, curl_flags(all.ours)).text == "200 2");
}

TEST_CASE("a certificate renewed in its file is shown from then on, without a restart") {
  const quorate::TempDir dir;
  const Ca first{dir.path(), "first"};
  const Ca second{dir.path(), "second"};
  const auto shown = first.issue("shown");
  auto options = Server::options({}, "https");
  options.more_flags = {"--cert-file=" + shown.cert.string(), "--key-file=" + shown.key.string()};
  const EtcdProcess process{options};
  const std::string url = "https://" + process.endpoint();
  REQUIRE(can_put(url, trusting(first)));
  (void)second.issue("shown");
  CHECK(curl(url, curl_flags(second)).status == 0);
  CHECK(curl(url, curl_flags(first)).status == 60);
}

TEST_CASE("a certificate may be replaced by one with a key of another type") {
  const quorate::TempDir dir;
  const Ca first{dir.path(), "first"};
  const Ca second{dir.path(), "second"};
  const Ca third{dir.path(), "third"};
  const auto shown = first.issue("shown", KeyType::ec);
  auto options = Server::options({}, "https");
  options.more_flags = {"--cert-file=" + shown.cert.string(), "--key-file=" + shown.key.string()};
  const EtcdProcess process{options};
  const std::string url = "https://" + process.endpoint();
  REQUIRE(can_put(url, trusting(first)));
  (void)second.issue("shown", KeyType::rsa);
  CHECK(curl(url, curl_flags(second)).status == 0);
  (void)third.issue("shown", KeyType::ec);
  CHECK(curl(url, curl_flags(third)).status == 0);
}

TEST_CASE("the server shows its last good certificate while the files cannot be read") {
  const quorate::TempDir dir;
  const Ca first{dir.path(), "first"};
  const Ca second{dir.path(), "second"};
  const auto shown = second.issue("shown");
  auto options = Server::options({}, "https");
  options.more_flags = {"--cert-file=" + shown.cert.string(), "--key-file=" + shown.key.string()};
  const EtcdProcess process{options};
  const std::string url = "https://" + process.endpoint();
  REQUIRE(can_put(url, trusting(second)));
  (void)first.issue("shown");
  REQUIRE(curl(url, curl_flags(first)).status == 0);
  // Half of a renewal: the new certificate has no key yet.
  (void)second.issue("shown");
  std::filesystem::resize_file(shown.key, 0);
  CHECK(curl(url, curl_flags(first)).status == 0);
  std::filesystem::remove(shown.cert);
  std::filesystem::remove(shown.key);
  CHECK(curl(url, curl_flags(first)).status == 0);
}

TEST_CASE("clients whose certificate is revoked, or of another host, stay out") {
  const auto& all = certificates();
  const auto revoked = all.ours.issue("revoked");
  const std::string list = all.ours.revoke(revoked).string();
  const Server server{{"--trusted-ca-file=" + all.ours.cert().string(), "--client-crl-file=" + list,
                       "--client-cert-allowed-hostname=client,revoked,nobody"}};
  server.wait_until_ready("https", showing(all.ours, all.client));
  const std::string url = server.url("https");
  CHECK(can_put(url, showing(all.ours, all.client)));
  CHECK(is_kept_out(url, showing(all.ours, revoked)));
  CHECK(is_kept_out(url, showing(all.ours, all.ours.issue("elsewhere"))));
  // The list is read anew for every client.
  (void)all.ours.revoke(all.client);
  CHECK(is_kept_out(url, showing(all.ours, all.client)));
  CHECK(can_put(url, showing(all.ours, revoked)));
}

TEST_CASE("a CRL in DER serves as well") {
  const auto& all = certificates();
  const auto revoked = all.ours.issue("revoked-der");
  const std::string list = all.ours.revoke(revoked, Encoding::der).string();
  const Server server{
      {"--trusted-ca-file=" + all.ours.cert().string(), "--client-crl-file=" + list}};
  server.wait_until_ready("https", showing(all.ours, all.client));
  const std::string url = server.url("https");
  CHECK(can_put(url, showing(all.ours, all.client)));
  CHECK(is_kept_out(url, showing(all.ours, revoked)));
}

TEST_CASE("every certificate in a file of CAs is trusted, as in Go") {
  const auto& all = certificates();
  const Ca middle{all.ours, "middle"};
  const auto leaf = middle.issue("leaf");
  // The server trusts the intermediate CA alone.
  const Server server{{"--trusted-ca-file=" + middle.cert().string()}};
  server.wait_until_ready("https", showing(all.ours, leaf));
  CHECK(can_put(server.url("https"), showing(all.ours, leaf)));
  CHECK(is_kept_out(server.url("https"), showing(all.ours, all.client)));
  CHECK(curl(server.url("https"), curl_flags(all.ours, leaf)).text == "200 2");

  // Clients may also trust only the intermediate CA, or only the server's own certificate.
  auto options = Server::options({}, "https");
  options.more_flags = {"--cert-file=" + leaf.cert.string(), "--key-file=" + leaf.key.string()};
  const EtcdProcess behind_middle{options};
  const std::string url = "https://" + behind_middle.endpoint();
  CHECK(can_put(url, trusting(middle)));
  CHECK(can_put(url, {"--cacert=" + leaf.cert.string()}));
  CHECK(is_kept_out(url, {"--cacert=" + all.client.cert.string()}));
}

TEST_CASE("the server uses only the configured versions and suites of TLS") {
  const auto& all = certificates();
  const auto ask = [&](const Server& server, std::vector<std::string> flags) {
    const auto ca = curl_flags(all.ours);
    flags.insert(flags.end(), ca.begin(), ca.end());
    return curl(server.url("https"), flags).text;
  };
  const Server newest{{"--tls-min-version=TLS1.3"}};
  newest.wait_until_ready("https", trusting(all.ours));
  CHECK(ask(newest, {}) == "200 2");
  CHECK(ask(newest, {"--tls-max", "1.2"}) == "000 0");
  const Server old{{"--tls-max-version=TLS1.2",
                    "--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,"
                    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"}};
  old.wait_until_ready("https", trusting(all.ours));
  CHECK(ask(old, {}) == "200 2");
  CHECK(ask(old, {"--tlsv1.3"}) == "000 0");
  CHECK(ask(old, {"--ciphers", "ECDHE-ECDSA-CHACHA20-POLY1305"}) == "200 2");
  CHECK(ask(old, {"--ciphers", "ECDHE-ECDSA-AES256-GCM-SHA384"}) == "000 0");
}

TEST_CASE("--auto-tls makes a certificate once, and nobody is served in the clear") {
  const quorate::TempDir dir;
  const std::string data = (dir.path() / "data").string();
  EtcdProcess::Options options;
  options.program = QUORATE;
  options.client_scheme = "https";
  options.more_flags = {"--auto-tls", "--data-dir=" + data};
  EtcdProcess process{options};
  const std::string cert = data + "/fixtures/client/cert.pem";
  const auto get = [&](std::vector<std::string> flags) {
    std::vector<std::string> words{QUORATECTL, "--endpoints=https://" + process.endpoint(), "get",
                                   "x"};
    words.insert(words.end(), flags.begin(), flags.end());
    return run_command(words).status == 0;
  };
  REQUIRE_MESSAGE(get({"--insecure-skip-tls-verify"}), process.log());
  CHECK(get({"--cacert=" + cert}));
  CHECK(curl("http://" + process.endpoint()).status != 0);
  const quorate::TempDir copy;
  std::filesystem::copy_file(cert, copy.path() / "cert.pem");
  process.kill();
  process.start();
  CHECK(get({"--cacert=" + (copy.path() / "cert.pem").string()}));
}

TEST_CASE("monitors need no certificate at --listen-metrics-urls") {
  const std::string address = "http://127.0.0.1:" + std::to_string(free_port());
  const Server server{{"--client-cert-auth",
                       "--trusted-ca-file=" + certificates().ours.cert().string(),
                       "--listen-metrics-urls=" + address}};
  server.wait_until_ready("https", showing(certificates().ours, certificates().client));
  const auto get = [&](const std::string& path) {
    return run_command({"/usr/bin/curl", "-s", "-w", " %{http_code}", address + path}).out;
  };
  CHECK(get("/health?exclude=NOSPACE&serializable=true") ==
        "{\"health\":\"true\",\"reason\":\"\"} 200");
  CHECK(get("/livez") == "ok\n 200");
  CHECK(get("/readyz") == "ok\n 200");
  CHECK(get("/metrics").find("etcd_server_has_leader 1") != std::string::npos);
  CHECK(get("/v3/kv/range").ends_with(" 404"));
}
