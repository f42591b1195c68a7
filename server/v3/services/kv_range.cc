// The reading half of etcdserverpb.KV.
#include <algorithm>
#include <chrono>
#include <utility>

#include "common/ensure.h"
#include "common/wire.h"
#include "server/http/pause.h"
#include "server/replica/apply/translate.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/wait_for_capacity.h"
#include "server/v3/services/check.h"
#include "server/v3/services/kv_service.h"

namespace quorate::v3 {
namespace {

using etcdserverpb::RangeRequest;

// More than a response that always has space.
constexpr std::size_t kLongBytes = net::kSmallResponseBytes + 1;

bool has_one_row(const RangeRequest& request) {
  return request.range_end().empty() || request.count_only() || request.limit() == 1;
}

template <Values kValues>
void append_row(const mvcc::Row& row, std::string& out) {
  append_key_value(etcdserverpb::RangeResponse::kKvsFieldNumber, row, kValues, out);
}

// A range read in progress. Keeps itself alive until it has responded, failed or been cancelled.
class RangeResponder : public net::Counted<RangeResponder>, public replica::RangeConsumer {
 public:
  RangeResponder(Services& services, CallPtr call, RangeRequest request)
      : services_{services},
        call_{std::move(call)},
        values_{request.keys_only() ? Values::without : Values::with},
        encode_{request.keys_only() ? append_row<Values::without> : append_row<Values::with>},
        has_one_row_{has_one_row(request)},
        query_{query_of(request)},
        is_serializable_{request.serializable()} {}

  void start() {
    const boost::intrusive_ptr<RangeResponder> self{this};
    if (is_serializable_) return enter();
    services_.replica.reads().confirm([self](Status status) {
      if (!status) return self->on_failed(status.error());
      self->enter();
    });
  }

 protected:
  [[nodiscard]] bool has_capacity() override { return true; }
  [[nodiscard]] replica::Rows::Encode encoder() const override { return encode_; }
  void end() {
    if (read_ != nullptr) count_read();
    call_->on_cancelled(nullptr);
    call_->on_writable(nullptr);
    read_ = nullptr;
    share_ = {};
    self_ = nullptr;  // last: may destroy this
  }
  void on_failed(const Error& error) override {
    call_->fail(error);
    is_success_ = false;
    end();
  }
  // Discards the rows read so far, and restarts the read once the budget has `bytes` free.
  void begin_anew(std::size_t bytes) {
    query_ = read_->take_back();
    read_ = nullptr;
    share_ = {};
    wait_for_capacity(services_.budget, call_, bytes, begin_reading());
    self_ = nullptr;  // the queue holds this now
  }

  Services& services_;
  CallPtr call_;
  Values values_;
  replica::Rows::Encode encode_;
  bool has_one_row_;
  replica::RangeQuery query_;  // valid while `read_` is null
  ResponseBudget::Share share_;
  std::shared_ptr<replica::RangeRead> read_;

 private:
  void enter() {
    if (call_->is_open()) reserve_capacity(services_.budget, call_, first_share(), begin_reading());
  }
  ResponseBudget::Begin begin_reading() {
    return [self = boost::intrusive_ptr<RangeResponder>{this}](ResponseBudget::Share share) {
      self->share_ = std::move(share);
      self->self_ = self;
      self->read();
    };
  }
  void read() {
    if (!call_->is_open()) return end();
    const Status permitted = check_caller(services_, *call_, [&](const auto& may, const auto& who) {
      return may.range(who, query_.key, query_.range_end);
    });
    if (!permitted) return on_failed(permitted.error());
    is_one_key_ = query_.range_end.empty();
    const bool is_timed = !is_one_key_ || services_.counters().ranges % kTimedEach == 0;
    begun_ = is_timed ? std::chrono::steady_clock::now() : Clock::Steady{};
    read_ = services_.replica.reads().make_range_read(std::move(query_), *this);
    call_->on_cancelled([self = self_] {
      self->read_->cancel();
      self->is_success_ = false;
      self->end();
    });
    begin();
    read_->start();
  }
  virtual void begin() = 0;
  [[nodiscard]] virtual std::size_t first_share() const { return 0; }

  void count_read() {
    replica::Counters& counters = services_.counters();
    auto took = counters.last_key_read;
    if (begun_ != Clock::Steady{}) took = std::chrono::steady_clock::now() - begun_;
    if (is_one_key_) counters.last_key_read = took;
    counters.range_reads[is_success_ ? 1 : 0].add(took);
  }

  // Reading the clock twice would slow the read of one key noticeably. So only one in so many is
  // timed, and the next ones count with its time.
  static constexpr std::uint64_t kTimedEach = 16;
  Clock::Steady begun_;  // the epoch: this read is not timed
  bool is_one_key_ = false;
  bool is_success_ = true;
  bool is_serializable_;
  boost::intrusive_ptr<RangeResponder> self_;  // while it reads
};

// Responds with all rows in one message.
class UnaryRange final : public RangeResponder {
 public:
  using RangeResponder::RangeResponder;

 private:
  void begin() override { bytes_ = 0; }
  void on_begin(Revision newest, Revision /*at*/) override {
    append_header(services_.header_at(newest), reply_.tail());
  }
  // For a client that is behind, a list is not even read unless a long one would fit.
  [[nodiscard]] bool has_capacity() override {
    const bool is_behind = !call_->holder().is_small_response(net::kSmallResponseBytes);
    return has_capacity_for(std::max(bytes_ + 1, is_behind && !has_one_row_ ? kLongBytes : 0));
  }
  bool on_rows(std::span<const mvcc::RowPtr> rows) override {
    for (const auto& row : rows) {
      std::string& tail = reply_.tail();
      const std::size_t before = tail.size();
      encode_(*row, tail);
      bytes_ += tail.size() - before;
    }
    return has_capacity_for(bytes_);
  }
  bool on_encoded(std::vector<std::string> chunks) override {
    for (std::string& chunk : chunks) {
      bytes_ += chunk.size();
      reply_.add_chunk(std::move(chunk));
    }
    return has_capacity_for(bytes_);
  }
  void on_done(std::int64_t count, bool has_more) override {
    append_range_end(has_more, count, reply_.tail());
    if (call_->stats != nullptr) call_->stats->response_count = count;
    call_->send(std::move(reply_));
    end();
  }

  [[nodiscard]] bool has_capacity_for(std::size_t bytes) {
    if (grow_share(share_, *call_, bytes)) return true;
    give_way(bytes);
    return false;
  }

  // The budget has no capacity for more of the response. Restarts the read with a larger share, or
  // fails the call.
  void give_way(std::size_t bytes) {
    const ResponseBudget& budget = services_.budget;
    const std::size_t most = budget.awaited_bytes_max();
    if (bytes_ > budget.bytes_max() || awaited_ == most) {
      read_->cancel();
      return on_failed(bytes_ > budget.bytes_max() ? response_too_large(bytes_, budget.bytes_max())
                                                   : etcd_error::kTooManyRequests());
    }
    reply_ = {};
    awaited_ = std::min(bytes * 2, most);
    begin_anew(awaited_);
  }

  Reply reply_;
  std::size_t bytes_ = 0;    // of the rows in the reply
  std::size_t awaited_ = 0;  // the share that the read last waited for
};

// Sends messages of a bounded size, as fast as the client reads them.
class StreamedRange final : public RangeResponder {
 public:
  StreamedRange(Services& services, CallPtr call, const RangeRequest& request)
      : RangeResponder{services, std::move(call), request},
        is_sorted_{request.sort_target() != RangeRequest::KEY},
        key_{request.key()},
        range_end_{request.range_end()} {}

 private:
  void check_again() {
    if (read_ == nullptr) return;  // read() checks
    const Status permitted = caller_.check(
        [this](const auto& may, const auto& who) { return may.range(who, key_, range_end_); });
    if (!permitted) call_->end(permitted.error());
  }
  void begin() override {
    caller_.remember();
    call_->on_writable([this] {
      pause_.end();
      if (read_ != nullptr) read_->resume();
    });
  }
  // A sorted read cannot begin anew, so it takes its turn first.
  [[nodiscard]] std::size_t first_share() const override { return is_sorted_ ? kLongBytes : 0; }
  void on_begin(Revision newest, Revision /*at*/) override { newest_ = newest; }
  bool on_rows(std::span<const mvcc::RowPtr> rows) override {
    if (is_sorted_ && !take_capacity_for(rows)) return false;
    for (const auto& row : rows) {
      encode_(*row, part_);
      if (part_.size() >= kPartBytes) send_part();
    }
    return wants_more();
  }
  bool on_encoded(std::vector<std::string> chunks) override {
    if (!part_.empty()) send_part();
    // The last message should have rows, as that of a short range has.
    part_ = std::move(chunks.back());
    chunks.pop_back();
    for (std::string& chunk : chunks) send_response(std::move(chunk));
    return wants_more();
  }
  bool wants_more() {
    if (!call_->is_backlogged()) return true;
    pause_.begin([this] {
      if (delays_compaction() && services_.replica.quota().is_pressing()) {
        return call_->end(etcd_error::kCompacted());
      }
      if (pause_.is_stalled_for(services_.limits.response_timeout) ||
          (is_awaited() && pause_.is_stalled_for(services_.budget.timeout()))) {
        call_->end(response_unread());
      }
    });
    return false;
  }
  // The read pins the history, and sorted rows are in memory.
  [[nodiscard]] bool is_awaited() const {
    return delays_compaction() || (is_sorted_ && services_.budget.is_awaited());
  }
  [[nodiscard]] bool delays_compaction() const {
    return read_ != nullptr && read_->delays_compaction();
  }
  void on_done(std::int64_t count, bool has_more) override {
    std::string last;
    append_header(services_.header_at(newest_), last);
    last += part_;
    append_range_end(has_more, count, last);
    send_response(std::move(last));
    pause_.end();
    call_->finish();
    end();
  }

  // Sorted rows are all in memory at once, so they count like those of a single response.
  bool take_capacity_for(std::span<const mvcc::RowPtr> rows) {
    std::size_t& bytes = sorted_bytes_;
    for (const auto& row : rows) {
      bytes += row->key().size() + (values_ == Values::with ? row->value().size() : 0);
    }
    if (grow_share(share_, *call_, bytes)) return true;
    const std::size_t most = services_.budget.bytes_max();
    read_->cancel();
    on_failed(bytes > most ? response_too_large(bytes, most) : etcd_error::kTooManyRequests());
    return false;
  }

  void send_part() { send_response(std::exchange(part_, {})); }
  void send_response(std::string response) {
    constexpr auto kField = etcdserverpb::RangeStreamResponse::kRangeResponseFieldNumber;
    Reply reply;
    wire::append_varint(wire::tag(kField, wire::Type::bytes), reply.tail());
    wire::append_varint(response.size(), reply.tail());
    reply.add_chunk(std::move(response));
    call_->send(std::move(reply));
  }

  static constexpr std::size_t kPartBytes = 64 * 1024;
  bool is_sorted_;  // by something else than the key
  std::string key_;
  std::string range_end_;
  LastingCaller caller_{services_, *call_, [this] { check_again(); }};
  std::size_t sorted_bytes_ = 0;
  Revision newest_;
  std::string part_;  // kvs of the next message
  http::Pause pause_{call_->holder(), call_->timers()};
};

template <class Response>
void start_range(Services& services, const CallPtr& call, RangeRequest request) {
  boost::intrusive_ptr<Response> result{new Response{services, call, std::move(request)}};
  result->start();
}

}  // namespace

replica::RangeQuery query_of(RangeRequest& request) {
  replica::RangeQuery query;
  query.op = replica::to_op(request);
  query.key = std::move(*request.mutable_key());
  query.range_end = std::move(*request.mutable_range_end());
  return query;
}

void kv_range(Services& services, const CallPtr& call, std::string_view message) {
  RangeRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (const Status status = check(request); !status) return call->fail(status.error());
  start_range<UnaryRange>(services, call, std::move(request));
}

void kv_range_stream(Services& services, const CallPtr& call, std::string_view message) {
  RangeRequest request;
  if (!parse_or_fail_stream(message, *call, request)) return;
  if (const Status status = check_stream(request); !status) return call->fail(status.error());
  start_range<StreamedRange>(services, call, std::move(request));
}

}  // namespace quorate::v3
