#include "tests/stress/overload/simulation/client.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "common/ensure.h"
#include "server/net/http2/http2_session.h"

namespace quorate::overload {

void Client::Pipe::push(Time arrival, std::string_view data) {
  if (!data.empty()) packets.emplace_back(arrival, data);
  bytes += data.size();
}

std::string Client::Pipe::pop(Time now, std::size_t most) {
  std::string out;
  while (out.size() < most && !packets.empty() && packets.front().first <= now) {
    std::string& data = packets.front().second;
    const std::size_t size = std::min(data.size(), most - out.size());
    out.append(data, 0, size);
    if (data.erase(0, size).empty()) packets.pop_front();
  }
  bytes -= out.size();
  return out;
}

Client::Client(Group& own, net::Application& member, const net::Limits& limits,
               net::TimerWheel& timers)
    : group{own},
      tick_bytes_{group.rate / group.connections / 100},
      pipe_bytes_{32'768 +
                  tick_bytes_ * static_cast<std::size_t>(1 + group.delay / net::TimerWheel::kTick)},
      server_{net::make_http2_session(*this, *this, peer_, member, limits, timers)} {
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_session_callbacks_new(&callbacks);
  nghttp2_session_callbacks_set_on_header_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name,
                    std::size_t, const std::uint8_t* value, std::size_t, std::uint8_t, void* user) {
        const std::int32_t id = frame->hd.stream_id;
        if (name[0] == ':' && value[0] == '5') self(user).calls_.at(id).is_refused = true;
        return 0;
      });
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
      callbacks, [](nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t*,
                    std::size_t size, void* user) {
        self(user).moved(size);
        return 0;
      });
  nghttp2_session_callbacks_set_on_stream_close_callback(
      callbacks, [](nghttp2_session*, std::int32_t id, std::uint32_t error, void* user) {
        self(user).ended(id, error);
        return 0;
      });
  nghttp2_session_client_new(&client_, callbacks, this);
  nghttp2_session_callbacks_del(callbacks);
  const nghttp2_settings_entry window{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE,
                                      group.withholds_window ? 0u : 4u << 20};
  nghttp2_submit_settings(client_, NGHTTP2_FLAG_NONE, &window, 1);
  nghttp2_session_set_local_window_size(client_, NGHTTP2_FLAG_NONE, 0, 16 << 20);
  if (group.has_watch) watch_ = submit("/events", 0);
}

Client::~Client() {
  nghttp2_session_del(client_);
}

std::int32_t Client::submit(const std::string& path, std::size_t bytes) {
  const auto field = [](std::string_view name, std::string_view value) {
    return nghttp2_nv{reinterpret_cast<std::uint8_t*>(const_cast<char*>(name.data())),
                      reinterpret_cast<std::uint8_t*>(const_cast<char*>(value.data())), name.size(),
                      value.size(), NGHTTP2_NV_FLAG_NONE};
  };
  const std::string_view method = path == "/" ? "PUT" : (path == "/watch" ? "POST" : "GET");
  const std::size_t unsent = method == "GET" ? 0 : bytes;
  const std::string target = path + "?" + std::to_string(bytes);
  const std::string length = std::to_string(unsent);
  const std::array head{field(":method", method), field(":scheme", "http"),
                        field(":authority", "h"), field(":path", target),
                        field("content-length", length)};
  nghttp2_data_provider body{};
  body.read_callback = [](nghttp2_session*, std::int32_t id, std::uint8_t* out,
                          std::size_t capacity, std::uint32_t* flags, nghttp2_data_source*,
                          void* user) {
    std::size_t& left = self(user).calls_.at(id).unsent;
    const std::size_t size = std::min(capacity, left);
    std::memset(out, 'v', size);
    self(user).moved(size);
    if ((left -= size) == 0) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  };
  return nghttp2_submit_request(client_, nullptr, head.data(), head.size(),
                                unsent > 0 ? &body : nullptr, nullptr);
}

void Client::ask() {
  calls_[submit(group.path, group.bytes)] = {now_, group.bytes};
  ++group.outcome.asked;
  has_news_ = true;
}

void Client::ended(std::int32_t id, std::uint32_t error) {
  if (id == watch_) return;
  const Call call = calls_.at(id);
  calls_.erase(id);
  Outcome& outcome = group.outcome;
  ++(error != 0 ? outcome.cut : (call.is_refused ? outcome.refused : outcome.served));
  outcome.longest = std::max(outcome.longest, now_ - call.start);
}

void Client::moved(std::size_t bytes) {
  if (group.pause_after == 0 || (moved_ += bytes) < group.pause_after) return;
  moved_ = 0;
  pause_end_ = now_ + group.pause;
}

void Client::run_client(Time now) {
  now_ = now;
  if (!is_open() || now < pause_end_) return;
  if (down_.bytes > 0) {
    const std::string data = down_.pop(now, tick_bytes_);
    ENSURE(nghttp2_session_mem_recv(client_, reinterpret_cast<const std::uint8_t*>(data.data()),
                                    data.size()) >= 0);
    has_news_ = true;
  }
  if (group.pings && now % std::chrono::seconds{6} == Time{}) {
    nghttp2_submit_ping(client_, NGHTTP2_FLAG_NONE, nullptr);
    has_news_ = true;
  }
  if (rounds_ < group.rounds && calls_.empty()) {
    ++rounds_;
    for (std::size_t i = 0; i < group.streams; ++i) ask();
  }
  while (has_news_ && up_.bytes < pipe_bytes_ && now >= pause_end_) {
    const std::uint8_t* data = nullptr;
    const auto size = nghttp2_session_mem_send(client_, &data);
    ENSURE(size >= 0);
    has_news_ = size > 0;
    up_.push(now + group.delay,
             {reinterpret_cast<const char*>(data), static_cast<std::size_t>(size)});
  }
}

std::size_t Client::write(std::string_view bytes) {
  const std::size_t size = std::min(bytes.size(), pipe_bytes_ - down_.bytes);
  down_.push(now_ + group.delay, bytes.substr(0, size));
  is_blocked_ = size < bytes.size();
  return size;
}

void Client::run_server() {
  if (!is_open()) return;
  for (; !sheds_.empty(); sheds_.pop_back()) server_->shed(sheds_.back());
  if (!is_unread_ && up_.bytes > 0) {
    if (const std::string data = up_.pop(now_, tick_bytes_); !data.empty()) server_->on_bytes(data);
  }
  if (is_blocked_ && down_.bytes + 16'384 <= pipe_bytes_) {
    is_blocked_ = false;
    server_->on_writable();
  }
  while (std::exchange(is_dirty_, false)) server_->flush();
  if (!is_finished_) return;
  server_ = nullptr;
  group.outcome.cut += calls_.size();
}

}  // namespace quorate::overload
