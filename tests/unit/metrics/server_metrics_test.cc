#include "server/metrics/server_metrics.h"

#include <doctest/doctest.h>

using namespace quorate::metrics;

TEST_CASE("a client's version becomes a label only if it looks like a version") {
  Registry registry;
  Server server{registry};
  server.count_request(RequestType::unary, "3.5.9");
  server.count_request(RequestType::stream, "3.6.0-alpha.0+x_y");
  server.count_request(RequestType::unary, "");
  server.count_request(RequestType::unary, "\xff\"}");
  server.count_request(RequestType::unary, std::string(33, '3'));
  const std::string page = registry.scrape();
  const std::string name = "etcd_server_client_requests_total";
  CHECK(page.find(name + "{client_api_version=\"3.5.9\",type=\"unary\"} 1\n") != std::string::npos);
  CHECK(page.find(name + "{client_api_version=\"3.6.0-alpha.0+x_y\",type=\"stream\"} 1\n") !=
        std::string::npos);
  CHECK(page.find(name + "{client_api_version=\"unknown\",type=\"unary\"} 3\n") !=
        std::string::npos);
}
