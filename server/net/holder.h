// What one connection holds for its client. See account.h.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/intrusive/list.hpp>
#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>

#include "server/net/memory_policy.h"

namespace quorate::net {

enum class Use : std::uint8_t {
  connection,  // the connection itself
  standing,    // its streams and its watches
  input,       // bodies of requests that have no response yet
  output,      // responses and events that the socket has not taken
  socket,      // the kernel's buffers, which cgroup v2 charges to the server
  // The rest is not further memory.
  uploading,       // reserved for a write, from its first bytes to its response
  committing,      // reserved for a complete write
  building,        // reserved for a response that is not output yet
  stalled_input,   // a part of `uploading`
  stalled_output,  // a part of `output`
};
inline constexpr std::size_t kUses = static_cast<std::size_t>(Use::stalled_output) + 1;

// What the account asks a connection to end.
enum class Shed : std::uint8_t { stalled_uploads, stalled_responses, connection };
// The account's thread calls it, so it must only post the work to the connection's loop.
using Shedder = std::function<void(Shed)>;

// Thread: any.
class Balance {
 public:
  [[nodiscard]] std::size_t bytes(Use use) const {
    return bytes_[static_cast<std::size_t>(use)].load(std::memory_order_relaxed);
  }
  [[nodiscard]] std::size_t total() const {
    return bytes(Use::connection) + bytes(Use::standing) + bytes(Use::input) + bytes(Use::output) +
           bytes(Use::socket);
  }

 private:
  friend class Charge;
  void change(Use use, std::size_t from, std::size_t to);
  std::array<std::atomic<std::size_t>, kUses> bytes_{};
};

class Account;

// One connection. Its session and its requests share it. Thread: any.
class Holder final : public Balance,
                     public boost::intrusive_ref_counter<Holder>,
                     public boost::intrusive::list_base_hook<> {
 public:
  Holder(std::shared_ptr<Account> account, std::string address, Shedder shed);
  ~Holder();

  [[nodiscard]] Account& account() const { return *account_; }
  // Call when the session ends.
  void closed();
  // The client waits for the server.
  void works();
  // The client has sent these bytes of a body. Thread: the connection's.
  void received(std::size_t bytes);
  // A body's timeout begins anew if the client has sent at least kTinyBytes since it began. The
  // bodies of a connection count as one, because a client may send them in any order.
  [[nodiscard]] std::size_t upload_mark() const {
    return received_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] bool has_uploaded_since(std::size_t mark) const {
    return upload_mark() - mark >= kTinyBytes;
  }
  [[nodiscard]] std::chrono::milliseconds idle_time() const;
  // The connection has taken these bytes of a response. Thread: the connection's.
  void sent(std::size_t bytes);
  // How long some response has waited in vain for the client. See Stalls.
  [[nodiscard]] std::chrono::milliseconds stall_time() const { return stall_time_; }
  // True if the input is full, and no upload of this connection is under way.
  [[nodiscard]] bool must_await_turn() const;
  [[nodiscard]] std::chrono::milliseconds start_time() const { return start_time_; }

  // True if such a response need not wait. Beside a long download, small responses go on for as
  // long as the client reads as much as they add.
  [[nodiscard]] bool is_small_response(std::size_t size) const {
    return size <= kTinyBytes || (size <= kSmallResponseBytes &&
                                  (bytes(Use::output) <= kOwnBytes || small_ahead_ <= kOwnBytes));
  }
  void add_small_response(std::size_t size) {
    if (bytes(Use::output) > kOwnBytes) small_ahead_ += size;
  }

  void set_authenticated() { is_authenticated_ = true; }
  // Also names the connection's user, which is the first one to log in. Thread: main.
  void set_authenticated(std::string_view user);
  [[nodiscard]] bool is_authenticated() const { return is_authenticated_; }
  // True while the unsent output is that of watches, apart from small responses.
  void set_only_watching(bool is_so) { is_only_watching_.store(is_so, std::memory_order_relaxed); }
  [[nodiscard]] bool is_only_watching() const { return is_only_watching_; }

 private:
  friend class Account;
  friend class Stalls;

  std::shared_ptr<Account> account_;  // a request may outlive the application
  std::string address_;
  Shedder shed_;  // empty once it is closing; guarded by the account's mutex
  std::chrono::milliseconds start_time_;
  std::atomic<std::chrono::milliseconds> work_time_;
  std::atomic<std::chrono::milliseconds> stall_time_{};
  std::atomic<std::size_t> received_ = 0;
  std::atomic<std::size_t> small_ahead_ = 0;
  std::atomic<bool> is_authenticated_ = false;
  std::atomic<bool> is_only_watching_ = false;
  std::string user_;  // Thread: main
};
using HolderPtr = boost::intrusive_ptr<Holder>;

}  // namespace quorate::net
