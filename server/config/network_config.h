// Where the server listens, what it serves there and how much a client may ask.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "common/text/url.h"

namespace quorate::config {

// Hosts are addresses or "localhost"; each list sorted and without duplicates.
struct ListenConfig {
  std::vector<Url> peer_urls;         // --listen-peer-urls
  std::vector<Url> client_urls;       // --listen-client-urls
  std::vector<Url> client_http_urls;  // serve the same as client_urls
  std::vector<Url> metrics_urls;
  bool reuse_port = false;     // --socket-reuse-port
  bool reuse_address = false;  // --socket-reuse-address

  // The URLs that use the client-side certificate.
  [[nodiscard]] std::vector<Url> client_side_urls() const {
    std::vector<Url> all = client_urls;
    all.insert(all.end(), client_http_urls.begin(), client_http_urls.end());
    all.insert(all.end(), metrics_urls.begin(), metrics_urls.end());
    return all;
  }
};

struct ClientLimits {
  // Threads that serve connections; 0 = only the main thread. Negative: chosen by the number of
  // CPUs.
  std::int64_t client_threads = -1;  // --client-threads

  std::uint64_t max_txn_ops = 128;
  std::uint64_t max_request_bytes = 1'572'864;  // of one encoded request in the log
  std::uint32_t max_concurrent_streams = std::numeric_limits<std::uint32_t>::max();  // a connection

  // The budget for the responses in flight to all clients. Further responses wait.
  std::uint64_t client_memory_bytes = std::uint64_t{2} << 30;

  // Slow or silent clients: time for the TLS handshake or the HTTP/2 preface, for the head of an
  // HTTP request, for sending some of a body, and for reading some of a response. 0 = no limit.
  std::chrono::nanoseconds handshake_timeout{std::chrono::seconds{10}};  // --client-handshake-..
  std::chrono::nanoseconds header_timeout{std::chrono::seconds{10}};     // --client-header-..
  std::chrono::nanoseconds body_timeout{std::chrono::seconds{30}};       // --client-body-timeout
  std::chrono::nanoseconds response_timeout{std::chrono::hours{1}};      // --client-answer-timeout
  // See net::Limits. --client-answer-timeout sets this too, if it is given.
  std::chrono::nanoseconds wait_timeout{std::chrono::seconds{60}};

  // Clients that ping more often than this are disconnected (too_many_pings).
  std::chrono::nanoseconds keepalive_min_time{std::chrono::seconds{5}};  // --grpc-keepalive-..
  // Our pings to clients, and how long the response may take. 0 = off.
  std::chrono::nanoseconds keepalive_interval{std::chrono::hours{2}};
  std::chrono::nanoseconds keepalive_timeout{std::chrono::seconds{20}};
};

struct HttpConfig {
  std::vector<std::string> cors;                 // origins; "*" = every one
  std::vector<std::string> host_whitelist{"*"};  // "*" or empty = every host
  bool enable_grpc_gateway = true;
  bool enable_console = true;
  bool enable_v2 = true;
  bool is_v2_flag_given = false;  // --enable-v2, with either value
  bool enable_pprof = false;

  // Every stage after "not-yet" closes the v2 API.
  std::string v2_deprecation = "not-yet";
  [[nodiscard]] bool deprecates_v2() const { return v2_deprecation != "not-yet"; }
  [[nodiscard]] bool forbids_v2_data() const {
    return deprecates_v2() && v2_deprecation != "write-only-skip-check";
  }

  // Watch streams without events get a progress message this often.
  std::chrono::nanoseconds watch_progress_notify_interval{std::chrono::minutes{10}};
};

}  // namespace quorate::config
