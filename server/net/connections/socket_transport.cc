#include "server/net/connections/socket_transport.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <linux/sock_diag.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <utility>

#include "common/sys/blocking_call.h"
#include "common/sys/transfer_slice.h"
#include "server/net/loop/loop.h"
#include "server/net/loop/timer_wheel.h"

namespace quorate::net {
namespace {

using boost::system::error_code;
using Stop = Wire::Stop;

// A closing connection reads and discards at most this much input.
constexpr std::size_t kDiscardedBytesMax = std::size_t{16} << 20;

// Counts the kernel's buffers of one socket. The kernel does not report changes, so this polls
// after some traffic, and for as long as bytes stay or may arrive unread.
class BufferGauge {
 public:
  BufferGauge(int socket, TimerWheel& timers) : socket_{socket}, timers_{timers} {}

  void start(HolderPtr holder) { holder_ = std::move(holder); }
  void stop() {
    next_look_.disarm();
    charge_.clear();
    holder_ = nullptr;
  }
  void moved(std::size_t bytes) {
    if ((moved_bytes_ += bytes) >= kUnseenBytesMax) look();
  }
  void set_paused(bool is_paused) {
    if (!std::exchange(is_paused_, is_paused) && is_paused) look();
  }

 private:
  static constexpr std::size_t kUnseenBytesMax = 8 * 1024;
  static constexpr std::chrono::milliseconds kPeriod{100};

  void look() {
    moved_bytes_ = 0;
    std::array<std::uint32_t, SK_MEMINFO_VARS> memory{};
    socklen_t size = sizeof memory;
    if (!holder_ || ::getsockopt(socket_, SOL_SOCKET, SO_MEMINFO, memory.data(), &size) < 0) return;
    // TCP counts its output in the first of these two, and a unix socket in the second.
    const std::size_t output =
        std::max(memory[SK_MEMINFO_WMEM_QUEUED], memory[SK_MEMINFO_WMEM_ALLOC]);
    const std::size_t bytes = output + memory[SK_MEMINFO_RMEM_ALLOC];
    charge_.set(*holder_, bytes);
    if ((bytes == 0 && !is_paused_) || next_look_.is_armed()) return;
    timers_.arm(next_look_, kPeriod, [this] { look(); });
  }

  int socket_;
  TimerWheel& timers_;
  HolderPtr holder_;
  Charge charge_{Use::socket};
  std::size_t moved_bytes_ = 0;  // since the last look
  bool is_paused_ = false;
  Timer next_look_;
};

// The state that the transport shares with its handlers, which may run after the transport is gone.
class SocketLine final : public std::enable_shared_from_this<SocketLine> {
 public:
  SocketLine(StreamSocket socket, std::unique_ptr<Wire> wire, Loop& loop, TimerWheel& timers,
             Executor* worker)
      : socket_{std::move(socket)},
        wire_{std::move(wire)},
        loop_{loop},
        worker_{worker},
        buffers_{socket_.native_handle(), timers} {}

  void set_user(TransportUser* user) { user_ = user; }
  void charge_to(HolderPtr holder) { buffers_.start(std::move(holder)); }

  void open() {
    const Wire::Outcome done = wire_->open();
    if (done.stop == Stop::slow_step) return start_slow_step();
    if (is_temporary(done.stop)) return await(done.stop, &SocketLine::open);
    if (done.stop != Stop::nothing) return closed(done.error);
    if (auto name = wire_->client_name()) user_->on_secured(*std::move(name));
    read_later();
  }

  std::size_t write(std::string_view bytes) {
    if (is_output_blocked_ || is_closing_ || !socket_.is_open()) return 0;
    if (std::exchange(write_event_, loop_.events()) != loop_.events()) write_slice_.begin();
    const Wire::Outcome done = wire_->write(bytes.substr(0, write_slice_.left()));
    write_slice_.spend(done.bytes);
    buffers_.moved(done.bytes);
    if (done.stop == Stop::nothing && done.bytes < bytes.size()) {
      write_slice_.give_way();
      await_capacity(Stop::no_capacity);
    }
    if (is_temporary(done.stop)) await_capacity(done.stop);
    if (done.stop == Stop::failure) fail_later(done.error);
    return done.bytes;
  }

  [[nodiscard]] bool is_blocked() const { return is_output_blocked_; }

  void pause() { buffers_.set_paused(is_paused_ = true); }
  void resume() {
    buffers_.set_paused(is_paused_ = false);
    read_later();
  }

  void shutdown(ClientInput input) {
    if (!socket_.is_open()) return;
    user_ = nullptr;
    is_closing_ = true;
    client_may_send_ = input == ClientInput::goes_on;
    end_output();
    if (is_closing()) read_later();
  }
  [[nodiscard]] bool is_closing() const { return is_closing_ && socket_.is_open(); }

  void reset() {
    error_code ignored;
    socket_.set_option(StreamSocket::linger{true, 0}, ignored);
    close();
  }
  void close() {
    buffers_.stop();
    slow_step_.reset();
    error_code ignored;
    socket_.close(ignored);
  }

 private:
  static bool is_temporary(Stop stop) {
    return stop == Stop::no_input || stop == Stop::no_capacity;
  }

  [[nodiscard]] bool is_used() const { return user_ != nullptr && socket_.is_open(); }

  // With TLS, either direction may wait for the other.
  void await(Stop stop, void (SocketLine::*next)()) {
    const auto wanted = stop == Stop::no_input ? StreamSocket::wait_read : StreamSocket::wait_write;
    socket_.async_wait(wanted, [self = shared_from_this(), next](error_code error) {
      if (!self->is_used()) return;
      error ? self->closed(error) : (*self.*next)();
    });
  }

  // The worker skips the step if the connection has ended while the step waited.
  void start_slow_step() {
    ENSURE(worker_ != nullptr);
    const auto step = [weak = std::weak_ptr{wire_}]() -> Status {
      if (const auto wire = weak.lock()) wire->run_slow_step();
      return {};
    };
    slow_step_ = std::make_unique<BlockingCall<void>>(loop_, *worker_, step, [this](const Status&) {
      const auto self = shared_from_this();
      slow_step_.reset();
      if (is_used()) open();
    });
  }

  // ---- Input

  // Reads without waiting for the socket, because the wire may have input in its own buffer.
  void read_later() {
    if (is_reading_ || is_input_ended_) return;
    is_reading_ = true;
    loop_.post([self = shared_from_this()] {
      if (self->is_used()) self->read();
    });
  }
  void await_input(Stop stop) {
    is_reading_ = true;
    await(stop, &SocketLine::read);
  }

  void read() {
    is_reading_ = false;
    if (is_closing_) return discard();
    if (is_paused_) return;
    const Wire::Outcome got = user_->is_reading_bulk() ? read_bulk() : read_once();
    if (!is_used()) return;
    if (is_temporary(got.stop)) return await_input(got.stop);
    if (got.stop == Stop::nothing) return read_later();
    if (got.stop == Stop::failure) return closed(got.error);
    is_input_ended_ = true;
    is_closing_ ? closed({}) : user_->on_input_end();
  }

  Wire::Outcome read_once() {
    auto scratch = loop_.scratch();
    if (user_->wants_short_read()) scratch = scratch.first(kShortReadBytes);
    const Wire::Outcome got = wire_->read(scratch);
    buffers_.moved(got.bytes);
    if (got.bytes > 0) user_->on_bytes({scratch.data(), got.bytes});
    return got;
  }

  Wire::Outcome read_bulk() {
    read_slice_.begin();
    while (true) {
      const Wire::Outcome got = read_once();
      read_slice_.spend(got.bytes);
      const bool goes_on = got.stop == Stop::nothing && is_used() && !is_paused_ && !is_closing_;
      if (!goes_on || !user_->is_reading_bulk()) return got;
      if (read_slice_.left() > 0) continue;
      read_slice_.give_way();
      return got;
    }
  }

  // Input to a closed socket causes a reset, and the client's system then drops the output that the
  // client has not read (RFC 9112 §9.6). So read on until the client closes too. The owner of the
  // transport limits the wait.
  void discard() {
    const auto scratch = loop_.scratch();
    const auto got = ::recv(socket_.native_handle(), scratch.data(), scratch.size(), 0);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return await_input(Stop::no_input);
    if (got <= 0) return closed({});
    discarded_ += static_cast<std::size_t>(got);
    discarded_ > kDiscardedBytesMax ? closed({}) : read_later();
  }

  // ---- Output

  void await_capacity(Stop stop) {
    if (!std::exchange(is_output_blocked_, true)) await(stop, &SocketLine::on_capacity);
  }
  void on_capacity() {
    is_output_blocked_ = false;
    if (is_closing_) return end_output();
    const Wire::Outcome done = wire_->write({});
    if (is_temporary(done.stop)) return await_capacity(done.stop);
    done.stop == Stop::nothing ? user_->on_writable() : closed(done.error);
  }

  void end_output() {
    const Wire::Outcome done = wire_->say_goodbye();
    if (is_temporary(done.stop)) return await_capacity(done.stop);
    const bool is_waiting = !is_input_ended_ && (client_may_send_ || is_output_under_way());
    const bool is_shut = ::shutdown(socket_.native_handle(), SHUT_WR) == 0;
    if (done.stop != Stop::nothing || !is_shut || !is_waiting) closed({});
  }

  [[nodiscard]] bool is_output_under_way() {
    int bytes = 0;
    return ::ioctl(socket_.native_handle(), SIOCOUTQ, &bytes) == 0 && bytes > 0;
  }

  // ---- The end

  // A write fails inside a call from the user, so report the failure after that call.
  void fail_later(error_code error) {
    if (std::exchange(is_failing_, true)) return;
    loop_.post([self = shared_from_this(), error] { self->closed(error); });
  }

  void closed(error_code error) {
    close();
    if (user_ == nullptr) return;
    std::exchange(user_, nullptr)->on_closed(error ? error.message() : std::string{});
  }

  StreamSocket socket_;
  std::shared_ptr<Wire> wire_;  // shared with the worker during a slow step
  Loop& loop_;
  Executor* worker_;
  BufferGauge buffers_;
  TransferSlice read_slice_;
  TransferSlice write_slice_;
  std::uint64_t write_event_ = 0;  // the loop's event in which `write_slice_` began
  std::unique_ptr<BlockingCall<void>> slow_step_;
  TransportUser* user_ = nullptr;   // null while nothing may be reported
  bool is_reading_ = false;         // read() will be called
  bool is_output_blocked_ = false;  // on_capacity() will be called
  bool is_paused_ = false;
  bool is_input_ended_ = false;
  bool is_failing_ = false;
  bool is_closing_ = false;       // further input is discarded
  bool client_may_send_ = false;  // while this closes
  std::size_t discarded_ = 0;
};

class SocketTransport final : public Transport {
 public:
  explicit SocketTransport(std::shared_ptr<SocketLine> line) : line_{std::move(line)} {}
  ~SocketTransport() override {
    line_->set_user(nullptr);
    line_->close();
  }

  void start(TransportUser& user) override {
    line_->set_user(&user);
    line_->open();
  }
  void set_user(TransportUser& user) override { line_->set_user(&user); }
  void charge_to(HolderPtr holder) override { line_->charge_to(std::move(holder)); }
  std::size_t write(std::string_view bytes) override { return line_->write(bytes); }
  [[nodiscard]] bool is_blocked() const override { return line_->is_blocked(); }
  void pause_reading() override { line_->pause(); }
  void resume_reading() override { line_->resume(); }
  void shutdown(ClientInput input) override { line_->shutdown(input); }
  void reset() override {
    line_->set_user(nullptr);
    line_->reset();
  }
  [[nodiscard]] bool is_closing() const override { return line_->is_closing(); }

 private:
  std::shared_ptr<SocketLine> line_;  // shared with the handlers under way
};

}  // namespace

std::unique_ptr<Transport> make_transport(StreamSocket socket, std::unique_ptr<Wire> wire,
                                          Loop& loop, TimerWheel& timers, Executor* worker) {
  return std::make_unique<SocketTransport>(
      std::make_shared<SocketLine>(std::move(socket), std::move(wire), loop, timers, worker));
}

}  // namespace quorate::net
