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

#include <boost/intrusive/list.hpp>
#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>

namespace quorate::net {

enum class Use : std::uint8_t {
  standing,  // the connection itself, its streams and its watches
  input,     // bodies of requests that have no response yet
  output,    // responses and events that the socket has not taken
  socket,    // the kernel's buffers, which cgroup v2 charges to the server
  excused,   // not further memory: the part of the input that waits for the server
  relayed,   // the part of the output that has yet to reach the connection's thread
};

// A connection that holds no more than this is never closed to make space for a request.
inline constexpr std::size_t kSmallBytes = 16 * 1024;
// The small requests of a connection never wait while it holds no more than this.
inline constexpr std::size_t kOwnBytes = 256 * 1024;

// Thread: any.
class Balance {
 public:
  [[nodiscard]] std::size_t bytes(Use use) const {
    return bytes_[static_cast<std::size_t>(use)].load(std::memory_order_relaxed);
  }
  [[nodiscard]] std::size_t total() const {
    return bytes(Use::standing) + bytes(Use::input) + bytes(Use::output) + bytes(Use::socket);
  }
  // The bytes of input or output that wait for the client.
  [[nodiscard]] std::size_t owed(Use use) const;

 private:
  friend class Charge;
  void change(Use use, std::size_t from, std::size_t to);
  std::array<std::atomic<std::size_t>, 6> bytes_{};
};

class Account;

// One connection. Its session and its requests share it. Thread: any.
class Holder final : public Balance,
                     public boost::intrusive_ref_counter<Holder>,
                     public boost::intrusive::list_base_hook<> {
 public:
  // The account's thread calls `close`, which must only post the work to the connection's loop.
  Holder(std::shared_ptr<Account> account, std::string address, std::function<void()> close);
  ~Holder();

  [[nodiscard]] Account& account() const { return *account_; }
  // Call when the session ends.
  void closed();
  // The client has sent or read these bytes of a body. Thread: the connection's.
  void moved(std::size_t bytes);
  // The client waits for the server. That counts as progress, unless it owes something.
  void waits();
  // The client has sent more than the server has read, or has made other progress.
  void note_progress();
  // True if the input is full, and no upload of this connection is under way.
  [[nodiscard]] bool must_await_turn() const;
  // When the client last moved a 64th of what it owes, by the account's clock.
  [[nodiscard]] std::chrono::milliseconds progress_time() const { return progress_time_; }
  // How far the client is behind one that moves 2 MB a second, once it should have finished.
  [[nodiscard]] std::chrono::milliseconds overdue_time() const;
  [[nodiscard]] std::chrono::milliseconds start_time() const { return start_time_; }
  // True if the client is a quarter of a second behind one that moves 2 MB a second.
  [[nodiscard]] bool is_slow() const;
  // An upload or a download is complete.
  void finished() { has_kept_pace_.store(!is_slow(), std::memory_order_relaxed); }
  [[nodiscard]] bool has_kept_pace() const { return has_kept_pace_; }  // in its last transfer
  // The newest request. Thread: main.
  void note_request();
  [[nodiscard]] std::chrono::milliseconds request_time() const { return request_time_; }
  // True if the client reads all that arrives, and the network is the limit.
  void set_link_full(bool is_full) { is_link_full_.store(is_full, std::memory_order_relaxed); }

  void set_authenticated() { is_authenticated_ = true; }
  [[nodiscard]] bool is_authenticated() const { return is_authenticated_; }
  // The bytes of an anonymous client weigh more when the member decides who waits or is closed.
  [[nodiscard]] std::size_t weight() const { return is_authenticated_ ? 1 : 16; }

 private:
  friend class Account;
  friend class Charge;
  [[nodiscard]] std::size_t debt() const { return owed(Use::input) + owed(Use::output); }
  [[nodiscard]] std::chrono::milliseconds lag() const;
  [[nodiscard]] bool keeps_memory() const;

  std::shared_ptr<Account> account_;  // a request may outlive the application
  std::string address_;
  std::function<void()> close_;  // empty once it is closing; guarded by the account's mutex
  std::size_t moved_bytes_ = 0;  // since progress_time_
  std::chrono::milliseconds start_time_;
  std::chrono::milliseconds request_time_{};
  std::atomic<std::chrono::milliseconds> progress_time_;
  std::atomic<std::chrono::milliseconds> debt_time_;  // when it began to owe something
  std::atomic<std::chrono::microseconds> pace_time_;  // when that client had moved as much
  std::atomic<bool> has_kept_pace_ = false;
  std::atomic<bool> is_link_full_ = false;
  std::atomic<bool> is_authenticated_ = false;
};
using HolderPtr = boost::intrusive_ptr<Holder>;

// Counts one buffer for as long as this exists. Thread: one at a time.
class Charge {
 public:
  explicit Charge(Use use) : use_{use} {}
  Charge(Charge&& other) noexcept = default;
  ~Charge() { clear(); }

  // Rounds down to whole KiB, so that a short request touches no shared counter.
  // Requires: always the same holder.
  void set(Holder& holder, std::size_t bytes) {
    bytes -= bytes % 1024;
    if (bytes != bytes_) change(holder, bytes);
  }
  void clear() {
    if (holder_ != nullptr) set(*holder_, 0);
  }

 private:
  void change(Holder& holder, std::size_t bytes);

  HolderPtr holder_;
  std::size_t bytes_ = 0;
  Use use_;
};

}  // namespace quorate::net
