#include "server/net/tls/tls_wire.h"

#include <array>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

#include <boost/asio/ssl/context.hpp>
#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include "server/net/tls/tls_context.h"
#include "tests/support/peers/certificates.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate::net;
using namespace quorate::test;
using Stop = Wire::Stop;

namespace {

struct Credentials {
  quorate::TempDir dir;
  Ca ca{dir.path()};
  CertificateFiles server = ca.issue("server");
  CertificateFiles client = ca.issue("client");
  CertificateFiles revoked = ca.issue("revoked");

  [[nodiscard]] TlsServerSettings settings() const {
    TlsServerSettings out;
    out.cert_file = server.cert;
    out.key_file = server.key;
    out.trusted_ca_file = ca.cert();
    return out;
  }
};

const Credentials& credentials() {
  static const Credentials all;
  return all;
}

struct FreeTls {
  void operator()(SSL_CTX* context) const { SSL_CTX_free(context); }
  void operator()(SSL* tls) const { SSL_free(tls); }
};

// An OpenSSL client without a socket. The test carries its bytes.
class TlsClient {
 public:
  explicit TlsClient(const CertificateFiles& files) {
    SSL_CTX_use_certificate_file(context_.get(), files.cert.c_str(), SSL_FILETYPE_PEM);
    SSL_CTX_use_PrivateKey_file(context_.get(), files.key.c_str(), SSL_FILETYPE_PEM);
    tls_.reset(SSL_new(context_.get()));
    SSL_set_bio(tls_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_connect_state(tls_.get());
  }

  void hear(std::string_view bytes) {
    BIO_write(SSL_get_rbio(tls_.get()), bytes.data(), static_cast<int>(bytes.size()));
  }
  // Processes the input so far and returns the client's output. Adds decrypted data to `text`.
  std::string talk() {
    SSL_do_handshake(tls_.get());
    std::array<char, 16384> chunk;
    for (int got = 1; got > 0;) {
      got = SSL_read(tls_.get(), chunk.data(), static_cast<int>(chunk.size()));
      if (got > 0) text.append(chunk.data(), static_cast<std::size_t>(got));
    }
    std::string out;
    for (int got = 1; got > 0;) {
      got = BIO_read(SSL_get_wbio(tls_.get()), chunk.data(), static_cast<int>(chunk.size()));
      if (got > 0) out.append(chunk.data(), static_cast<std::size_t>(got));
    }
    return out;
  }
  void say(std::string_view words) {
    SSL_write(tls_.get(), words.data(), static_cast<int>(words.size()));
  }
  [[nodiscard]] bool heard_goodbye() const {
    return (SSL_get_shutdown(tls_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
  }

  std::string text;

 private:
  std::unique_ptr<SSL_CTX, FreeTls> context_{SSL_CTX_new(TLS_client_method())};
  std::unique_ptr<SSL, FreeTls> tls_;
};

// A server's wire and a client, connected by a socket with a small buffer.
struct Line {
  Line(const TlsServerSettings& settings, const CertificateFiles& files)
      : context{make_server_tls(settings)}, client{files} {
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
    const int bytes = 4096;
    ::setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
    wire = make_tls_wire(ends[0], *context->native_handle());
  }
  ~Line() {
    for (const int end : ends) ::close(end);
  }

  void carry_to_client() {
    std::array<char, 65536> chunk;
    for (ssize_t got = 1; got > 0;) {
      got = ::recv(ends[1], chunk.data(), chunk.size(), 0);
      if (got > 0) client.hear({chunk.data(), static_cast<std::size_t>(got)});
    }
  }
  // Runs the slow steps on another thread, as a transport does.
  Wire::Outcome step() const {
    Wire::Outcome found = wire->open();
    for (; found.stop == Stop::slow_step; found = wire->open()) {
      std::thread{[this] { wire->run_slow_step(); }}.join();
    }
    return found;
  }
  // Runs the handshake. Sends the client's bytes one by one, and calls the server after each.
  Wire::Outcome open() {
    Wire::Outcome found = step();
    while (found.stop == Stop::no_input || found.stop == Stop::no_capacity) {
      carry_to_client();
      const std::string words = client.talk();
      if (words.empty()) found = step();
      for (const char byte : words) {
        REQUIRE(::send(ends[1], &byte, 1, 0) == 1);
        found = step();
        if (found.stop == Stop::failure) return found;
      }
    }
    return found;
  }

  std::shared_ptr<boost::asio::ssl::context> context;
  TlsClient client;
  std::array<int, 2> ends{};
  std::unique_ptr<Wire> wire;
};

}  // namespace

TEST_CASE("a handshake may arrive byte by byte, however the client is verified") {
  const Credentials& all = credentials();
  for (const Encoding encoding : {Encoding::pem, Encoding::der}) {
    TlsServerSettings settings = all.settings();
    settings.client_rules.crl_file = all.ca.revoke(all.revoked, encoding);
    settings.client_rules.hostnames = {"10.0.0.1", "client"};
    Line line{settings, all.client};
    const auto opened = line.open();
    CHECK_MESSAGE(opened.stop == Stop::nothing, opened.error.message());
    CHECK(line.wire->client_name() == "client");
    CHECK(Line{settings, all.revoked}.open().stop == Stop::failure);
  }
}

TEST_CASE("open() leaves the signature of a handshake to the slow step") {
  Line line{credentials().settings(), credentials().client};
  const std::string hello = line.client.talk();
  REQUIRE(::send(line.ends[1], hello.data(), hello.size(), 0) == std::ssize(hello));
  char byte = 0;
  CHECK(line.wire->open().stop == Stop::slow_step);
  line.wire->run_slow_step();
  CHECK(::recv(line.ends[1], &byte, 1, MSG_PEEK) == -1);  // the step has not used the socket
  CHECK(line.wire->open().stop == Stop::no_input);
  CHECK(::recv(line.ends[1], &byte, 1, MSG_PEEK) == 1);
}

TEST_CASE("a request that arrives with the end of the handshake is read") {
  Line line{credentials().settings(), credentials().client};
  const auto send_all = [&](const std::string& bytes) {
    REQUIRE(::send(line.ends[1], bytes.data(), bytes.size(), 0) == std::ssize(bytes));
  };
  send_all(line.client.talk());
  REQUIRE(line.step().stop == Stop::no_input);
  line.carry_to_client();
  const std::string finished = line.client.talk();
  line.client.say("request");
  send_all(finished + line.client.talk());
  REQUIRE(line.step().stop == Stop::nothing);
  std::array<char, 64> buffer;
  CHECK(std::string_view{buffer.data(), line.wire->read(buffer).bytes} == "request");
}

TEST_CASE("written bytes arrive whole and in order over a socket that takes little") {
  Line line{credentials().settings(), credentials().client};
  REQUIRE(line.open().stop == Stop::nothing);
  std::string sent;
  for (int i = 0; i < 100'000; ++i) sent += std::to_string(i);
  std::string_view rest{sent};
  while (!rest.empty()) {
    const auto done = line.wire->write(rest);
    REQUIRE(done.stop != Stop::failure);
    rest.remove_prefix(done.bytes);
    line.carry_to_client();
    line.client.talk();
  }
  CHECK_FALSE(line.client.heard_goodbye());
  while (line.wire->say_goodbye().stop == Stop::no_capacity) line.carry_to_client();
  line.carry_to_client();
  line.client.talk();
  CHECK(line.client.heard_goodbye());
  CHECK(line.client.text == sent);
}

TEST_CASE("all received bytes are read, however small the buffer is") {
  Line line{credentials().settings(), credentials().client};
  REQUIRE(line.open().stop == Stop::nothing);
  std::string found;
  for (const std::string_view words : {"one ", "two ", "three"}) line.client.say(words);
  const std::string records = line.client.talk();
  REQUIRE(::send(line.ends[1], records.data(), records.size(), 0) ==
          static_cast<ssize_t>(records.size()));
  std::array<char, 3> capacity;
  for (auto got = line.wire->read(capacity);; got = line.wire->read(capacity)) {
    found.append(capacity.data(), got.bytes);
    if (got.stop == Stop::no_input) break;
    REQUIRE(got.stop == Stop::nothing);
  }
  CHECK(found == "one two three");
}
