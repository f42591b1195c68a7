#include "server/config/initial_cluster.h"

#include <doctest/doctest.h>

#include "tests/unit/config/try_load.h"

using namespace quorate;
using namespace quorate::config;
using membership::initial_cluster_text;
using membership::parse_initial_cluster;

namespace {

Config member(const std::string& name, const std::string& peer_urls) {
  Config c;
  c.member.name = name;
  c.cluster.advertise_peer_urls = parse_urls(peer_urls).value();
  return c;
}

Result<Url> unchanged(const Url& url) {
  return url;
}

std::string new_error(const Config& c, const std::string& cluster,
                      const ResolveUrl& resolve = unchanged) {
  const Status status = check_new_cluster(c, parse_initial_cluster(cluster).value(), resolve);
  return status ? "" : status.error().message;
}

std::string start_error(const std::string& cluster) {
  Config c = member("a", "http://h:1");
  c.cluster.initial_cluster = cluster;
  const Status status = check_first_start(c, unchanged);
  return status ? "" : status.error().message;
}

}  // namespace

TEST_CASE("a description is read and printed sorted") {
  const auto cluster = parse_initial_cluster("b=http://b:2,,a=http://a:1,,b= http://b:1 ").value();
  CHECK(cluster.at("b").size() == 2);
  CHECK(cluster.at("b")[0].text() == "http://b:1");
  CHECK(initial_cluster_text(
            parse_initial_cluster("b=http://b:2,a=http://a:1,b=http://b:1").value()) ==
        "a=http://a:1,b=http://b:1,b=http://b:2");
  CHECK(parse_initial_cluster("").value().empty());
}

TEST_CASE("the error for a bad description says what to change") {
  CHECK(start_error("a=foo").starts_with("--initial-cluster: \"foo\" does not begin with http://"));
  CHECK(start_error("a=").ends_with("Each member has the form NAME=URL"));
  CHECK(new_error(member("x", "http://h:1"), "y=http://a:1") ==
        "--initial-cluster has no member \"x\"; add this member, or correct --name");
  CHECK(new_error(member("a", "http://h:1"), "") ==
        "--initial-cluster has no member \"a\"; add this member, or correct --name");
  CHECK(new_error(member("default", "http://127.0.0.1:2"), "default=http://localhost:2380") ==
        "--initial-cluster has default=http://localhost:2380, which "
        "--initial-advertise-peer-urls=http://127.0.0.1:2 lacks (resolved urls: "
        "\"http://127.0.0.1:2\" != "
        "\"http://localhost:2380\"); give both the same URLs");
  CHECK(new_error(member("default", "http://127.0.0.1:2,http://127.0.0.1:3"),
                  "default=http://127.0.0.1:2") ==
        "--initial-advertise-peer-urls has http://127.0.0.1:3, which --initial-cluster lacks; "
        "write default=http://127.0.0.1:2,default=http://127.0.0.1:3 there");
  CHECK(new_error(member("a", "http://127.0.0.1:31380"),
                  "a=http://127.0.0.1:31380,b=http://127.0.0.1:31380") ==
        "--initial-cluster has http://127.0.0.1:31380 twice; give each member its own URL");
}

TEST_CASE("a fault of the derived member list is blamed on the flag that was given") {
  const auto error = [](const std::vector<std::string>& args) {
    const Tried tried = try_load(args, {}, DataState::none);
    return tried.error ? std::string{tried.error->what()} : "";
  };
  for (const std::string name : {"a,b", "a,", ",a", "a=b", "a=", ""}) {
    CAPTURE(name);
    CHECK(error({"--name=" + name}).starts_with("--name "));
    CHECK(try_load({"--name=" + name}, {}, DataState::present).config.has_value());
  }
  CHECK(error({"--name=a,b=c", "--join=http://127.0.0.1:1"}) == "");
  CHECK(error({"--name=", "--initial-cluster==http://localhost:2380"}) == "");
  const std::string urls = "--initial-advertise-peer-urls=http://127.0.0.1:1";
  CHECK(error({urls}).find("set --name") != std::string::npos);
  CHECK(error({urls, "--name=a"}) == "");
}

TEST_CASE("names that resolve to the advertised addresses count as those addresses") {
  const ResolveUrl resolve = [](const Url& url) {
    return url.host_name() == "n1" ? Url::parse("http://10.0.0.1:2380") : Result<Url>{url};
  };
  CHECK(new_error(member("a", "http://10.0.0.1:2380"), "a=http://n1:2380,b=http://n2:1", resolve) ==
        "");
  CHECK(new_error(member("a", "http://10.0.0.2:2380"), "a=http://n1:2380", resolve) ==
        "--initial-cluster has a=http://n1:2380, which "
        "--initial-advertise-peer-urls=http://10.0.0.2:2380 lacks (resolved urls: "
        "\"http://10.0.0.2:2380\" != \"http://10.0.0.1:2380\"); give both the same URLs");
  const ResolveUrl fails = [](const Url&) {
    return Result<Url>{Error{Code::unavailable, "no such host"}};
  };
  CHECK(new_error(member("a", "http://n2:1"), "a=http://n1:1", fails) ==
        "--initial-cluster has a=http://n1:1, which --initial-advertise-peer-urls=http://n2:1 "
        "lacks (failed to resolve \"http://n2:1\" (no such "
        "host)); give both the same URLs");
}

TEST_CASE("nothing is resolved when the URLs agree as written") {
  const ResolveUrl never = [](const Url& url) {
    FAIL("resolved ", url.text());
    return Result<Url>{url};
  };
  CHECK(new_error(member("a", "http://n1:1,unix://x:1"), "a=unix://x:1,a=http://n1:1", never) ==
        "");
}

TEST_CASE("a joining member must find its name in the list, and must not use discovery") {
  Config c = member("a", "http://elsewhere:1");
  const auto cluster = parse_initial_cluster("a=http://n1:1,b=http://n2:1").value();
  CHECK(check_existing_cluster(c, cluster).has_value());
  CHECK(check_existing_cluster(member("z", "http://n1:1"), cluster).error().message ==
        "--initial-cluster has no member \"z\"; add this member, or correct --name");
  c.discovery.url = "http://d/x";
  CHECK(check_existing_cluster(c, cluster)
            .error()
            .message.starts_with("discovery only forms new clusters"));
}
