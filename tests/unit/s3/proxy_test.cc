// The choice of a proxy. Nothing here opens a connection.
#include "common/http/proxy.h"

#include <doctest/doctest.h>

#include "tests/unit/s3/scripted_server.h"

using namespace quorate;
using namespace quorate::test;

namespace {

// The proxy's host, "direct", or the error.
std::string way_to(const std::string& url, const Environment& values) {
  const s3::Variables variables = variables_of(values);
  const auto proxy = http::proxy_for(http::parse_web_address(url).value().origin, variables);
  return !proxy ? proxy.error().message : *proxy ? (*proxy)->host : "direct";
}

bool is_direct(const std::string& url, const std::string& no_proxy) {
  return way_to(url, {{"HTTPS_PROXY", "p.test:1"}, {"NO_PROXY", no_proxy}}) == "direct";
}

}  // namespace

TEST_CASE("the scheme chooses the proxy variable, and lower case comes first") {
  Environment values{{"HTTPS_PROXY", "http://a.test:1/"}};
  CHECK(way_to("https://s.test", values) == "a.test:1");
  CHECK(way_to("http://s.test", values) == "direct");
  values.insert({{"https_proxy", "b.test:2"}, {"HTTP_PROXY", "http://u:p@c.test:3"}});
  CHECK(way_to("https://s.test", values) == "b.test:2");
  CHECK(way_to("http://s.test", values) == "c.test:3");
  values.insert({{"no_proxy", "s.test"}, {"NO_PROXY", "t.test"}});
  CHECK(way_to("https://s.test", values) == "direct");
  CHECK(way_to("https://t.test", values) == "b.test:2");
}

TEST_CASE("NO_PROXY has domains, ports, addresses and ranges") {
  for (const char* list : {"*", "s.test", ".s.test", "*.s.test", "x, B.S.TEST", "b.s.test:443"}) {
    CHECK_MESSAGE(is_direct("https://b.s.test", list), list);
  }
  for (const char* list : {"", ",", ".", "ab.s.test", "est", "b.s", "b.s.test:80", "0.0.0.0/0"}) {
    CHECK_MESSAGE(!is_direct("https://b.s.test", list), list);
  }
  for (const char* list : {"192.0.2.130", "192.0.2.128/25", "192.0.2.130:443"}) {
    CHECK_MESSAGE(is_direct("https://192.0.2.130", list), list);
  }
  for (const char* list : {"2.130", "192.0.2.0/25", "192.0.2.130/33", "192.0.2.0/", "::/0"}) {
    CHECK_MESSAGE(!is_direct("https://192.0.2.130", list), list);
  }
  for (const char* list : {"2001:db8::1", "[2001:db8::1]", "[2001:db8::1]:9", "2001:db8::/32"}) {
    CHECK_MESSAGE(is_direct("https://[2001:db8::1]:9", list), list);
  }
  for (const char* url : {"https://localhost", "https://127.0.0.2", "https://[::1]:9"}) {
    CHECK_MESSAGE(is_direct(url, ""), url);
  }
}

TEST_CASE("an unusable proxy is an error that does not quote its password") {
  for (const char* url : {"socks5://u:hidden@p.test:1", "https://u:hidden@p.test:1",
                          "http://hidden:12/34@p.test:1", "http://hidden:12#34@p.test:1"}) {
    const std::string error = way_to("https://s.test", {{"HTTPS_PROXY", url}});
    CHECK(error.starts_with("HTTPS_PROXY must have the form"));
    CHECK_FALSE(has(error, "hidden"));
  }
}
