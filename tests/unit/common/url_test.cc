#include "common/text/url.h"

#include <doctest/doctest.h>

#include "common/error_cause.h"

using namespace quorate;

namespace {
std::string error_of(std::string_view text) {
  return parse_urls(text).error().message;
}
std::string text_of(std::string_view text) {
  return Url::parse(text).value().text();
}
}  // namespace

// etcd refuses these for --listen-client-urls.
TEST_CASE("the error for a URL names its fault") {
  CHECK(error_of("http://a b:1") == "parse \"http://a b:1\": invalid character \" \" in host name");
  CHECK(error_of("http://h^:1") == "parse \"http://h^:1\": invalid character \"^\" in host name");
  CHECK(error_of("http://[::1:2379") == "parse \"http://[::1:2379\": missing ']' in host");
  CHECK(error_of("http://[::1]x") == "parse \"http://[::1]x\": invalid port \"x\" after host");
  CHECK(error_of("http://a:b") == "parse \"http://a:b\": invalid port \":b\" after host");
  CHECK(error_of("http://%41:1") == "parse \"http://%41:1\": invalid URL escape \"%41\"");
  CHECK(error_of("http://%zz:1") == "parse \"http://%zz:1\": invalid URL escape \"%zz\"");
  CHECK(error_of("http://h:1/%zz") == "parse \"http://h:1/%zz\": invalid URL escape \"%zz\"");
  CHECK(error_of("http://a\x01:1") ==
        "parse \"http://a\\x01:1\": net/url: invalid control character in URL");
  for (const char* text : {"http://127.0.0.1", "http://[::1]", "http://a:1:2", "http:/x",
                           "http://::1:2379", "http:foo"}) {
    CHECK_MESSAGE(Url::parse(text).error().cause == ErrorCause::url_lacks_port, text);
  }
  for (const char* text : {"127.0.0.1:2379", "1http://x:1", ":1", "ftp://127.0.0.1:1", "localhost",
                           "a/b:c", "foo:bar", "*", "//h:1"}) {
    CHECK_MESSAGE(Url::parse(text).error().cause == ErrorCause::url_lacks_scheme, text);
  }
  for (const char* text : {"http://127.0.0.1:2379/", "http://127.0.0.1:2379/a"}) {
    CHECK_MESSAGE(Url::parse(text).error().cause == ErrorCause::url_has_path, text);
  }
  CHECK(Url::parse("").error().cause == ErrorCause::url_is_empty);
  CHECK(error_of("http://a,b:1").starts_with("\"http://a\" must name a host and a port"));
}

TEST_CASE("a URL prints as etcd prints it") {
  CHECK(text_of("HTTP://Example.com:2379") == "http://Example.com:2379");
  CHECK(text_of("http://h\xc3\xb4st:1") == "http://h%C3%B4st:1");
  CHECK(text_of("http://h%C3%B4st:1") == "http://h%C3%B4st:1");
  CHECK(text_of("http://u:p@host:1?x=y#f") == "http://u:p@host:1?x=y#f");
  CHECK(text_of("http://host:1?") == "http://host:1?");
  CHECK(text_of("http://host:1#") == "http://host:1");
  CHECK(text_of("http://host:") == "http://host:");
  CHECK(text_of("http://[::1]:2379") == "http://[::1]:2379");
  CHECK(text_of("unix:///tmp/a b") == "unix:///tmp/a%20b");
  CHECK(text_of("unix:///tmp/a%20b!") == "unix:///tmp/a%20b!");
  CHECK(text_of("unix:/tmp/x") == "unix:/tmp/x");
  CHECK(text_of("unixs://localhost:12345") == "unixs://localhost:12345");
}

TEST_CASE("a URL's parts are what a listener needs") {
  const Url v6 = Url::parse("https://[fe80::1]:2380").value();
  CHECK(v6.host_name() == "fe80::1");
  CHECK(v6.port() == "2380");
  CHECK(v6.host() == "[fe80::1]:2380");
  CHECK(v6.is_tls());
  CHECK_FALSE(v6.is_unix());

  const Url relative = Url::parse("unix://etcd.unix:1").value();
  CHECK(relative.socket_path() == "etcd.unix:1");
  CHECK(relative.is_unix());
  CHECK_FALSE(relative.is_tls());
  CHECK(Url::parse("unixs:///run/a%20b").value().socket_path() == "/run/a b");
  CHECK(Url::parse("http://:0").value().host_name().empty());
}

TEST_CASE("lists are trimmed and sorted, and lose duplicates on request") {
  const std::string_view list = " http://b:1, https://a:1 ,http://b:1";
  CHECK(url_texts(parse_urls(list).value()) ==
        std::vector<std::string>{"http://b:1", "http://b:1", "https://a:1"});
  CHECK(url_texts(parse_unique_urls(list).value()) ==
        std::vector<std::string>{"http://b:1", "https://a:1"});
}

TEST_CASE("the error for a list names the slip") {
  CHECK(error_of("http://a:1,") == "\"http://a:1,\" has an empty item; remove the extra comma");
  CHECK(error_of("http://a:1 http://b:1").ends_with("; separate the URLs with commas"));
  CHECK(error_of("http://${IP}:2379").ends_with("a variable here, so write its value"));
}

TEST_CASE("host and port are taken apart as Go does") {
  CHECK(split_host_port("[::1]:80").value().host == "::1");
  CHECK(split_host_port("h:").value().port.empty());
  for (const char* text : {"h", "a:b:c", "[::1", "[::1]", "[a]b:1", "[a]:1:2", "a[:1", "a]:1"}) {
    CHECK_MESSAGE(split_host_port(text).has_error(), text);
  }
}
