// The peer URLs of one member. One URL is used until it fails, then the next.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/http/client.h"
#include "server/peer/base/context.h"

namespace quorate::peer {

// Thread: that of its peer.
class Addresses {
 public:
  Addresses(const Context& context, const std::vector<std::string>& urls);

  void set(const std::vector<std::string>& urls);
  // Null when there is no usable address.
  [[nodiscard]] std::shared_ptr<http::Client> pick() const;
  // Moves on to the next address, unless another failure of `picked` has already done so.
  void failed(const std::shared_ptr<http::Client>& picked);
  // Notes whether the newest dial of `picked` was refused.
  void dialed(const std::shared_ptr<http::Client>& picked, bool is_refused);
  // An open stream outdates all refusals and rejections.
  void stream_opened();
  // Call when a machine has responded to a stream or a message with an error status.
  void rejected();
  [[nodiscard]] bool do_all_refuse() const;
  // Call when a probe or a forwarded request has ended.
  void request_ended(const std::shared_ptr<http::Client>& picked,
                     const Result<http::Response>& response);
  // True if such requests keep failing to connect, twice for each URL. A stream may still be open:
  // it outlives a change of the URL, of a DNS record or of a certificate.
  [[nodiscard]] bool do_dials_fail() const { return failed_dials_ >= 2 * clients_.size(); }

 private:
  void drop_connections();

  const Context& context_;
  std::vector<std::string> urls_;
  // shared_ptr: a caller keeps the client that it picked, and passes it to failed() later.
  std::vector<std::shared_ptr<http::Client>> clients_;
  std::size_t picked_ = 0;
  std::size_t failed_dials_ = 0;
  std::set<std::size_t> refusing_;  // positions in clients_
  // When a rejection last dropped the connections. Empty if none has since a stream opened.
  std::optional<EventLoop::Instant> dropped_at_;
};

}  // namespace quorate::peer
