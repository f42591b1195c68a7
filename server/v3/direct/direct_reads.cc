#include "server/v3/direct/direct_reads.h"

#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "common/grpc/frame.h"
#include "common/grpc/status.h"
#include "common/parse_message.h"
#include "server/v3/held/held_request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/check.h"
#include "server/v3/services/kv_service.h"

namespace quorate::v3 {
namespace {

// The account does not count these requests, so they must be small.
constexpr std::size_t kDirectRequestBytesMax = 4096;
constexpr std::chrono::milliseconds kDirectTimeoutMin{1};
// One turn of one thread may take this part of the response budget's free memory.
constexpr std::size_t kPartsOfBudget = 16;

bool is_plain_range(const net::RequestHead& head) {
  return head.path == kRangePath && head.version == net::HttpVersion::http2 &&
         head.method == "POST" && head.query.empty() &&
         head.headers->find("content-type") == "application/grpc" && !head.headers->has("origin") &&
         head.headers->bytes() <= kDirectRequestBytesMax;
}

// Nothing unless the body is one message that is not compressed.
std::optional<std::string> only_message(std::string_view body, std::size_t bytes_max) {
  std::optional<std::string> message;
  const Status fed = grpc::FrameSplitter{bytes_max}.feed(body, [&](const grpc::Frame& frame) {
    const bool is_all = grpc::kFramePrefixBytes + frame.message.size() == body.size();
    if (is_all && !frame.is_compressed) message = frame.take();
  });
  return fed ? std::move(message) : std::nullopt;
}

Reply encoded(const Header& header, const mvcc::ShortRead& found, Values values) {
  Reply reply;
  append_header(header, reply.tail());
  for (const mvcc::RowPtr& row : found.rows) {
    append_key_value(etcdserverpb::RangeResponse::kKvsFieldNumber, *row, values, reply.tail());
  }
  append_range_end(found.has_more, found.count, reply.tail());
  return reply;
}

}  // namespace

class DirectReads::Request final : public HeldRequest {
 public:
  Request(net::Application& relay, const net::RequestHead& head, net::ExchangePtr exchange,
          std::optional<std::chrono::nanoseconds> timeout)
      : HeldRequest{head, std::move(exchange)}, relay_{relay} {
    if (!timeout) return;
    set_timeout(*timeout);
    this->exchange().timers().arm(deadline_, *timeout, [this] { fail(deadline_exceeded()); });
  }

  // Nothing if the request must take the ordinary way.
  [[nodiscard]] std::optional<DirectRead> parse(std::size_t bytes_max,
                                                bool& is_serializable) const {
    auto message = is_complete() ? only_message(body(), bytes_max) : std::nullopt;
    etcdserverpb::RangeRequest request;
    if (!message || !parse_message(*message, request) || !check(request)) return std::nullopt;
    is_serializable = request.serializable();
    DirectRead read{grpc_context_of(head()),
                    std::string{head().headers->find("client-api-version")}, *std::move(message),
                    query_of(request), begun_};
    if (read.context.version == ClientVersion::invalid) return std::nullopt;
    if (!read.context.token.empty() || !read.context.common_name.empty()) {
      if (net::Holder& holder = exchange().holder(); !holder.is_authenticated()) {
        read.unidentified = &holder;
      }
    }
    return read;
  }

  [[nodiscard]] bool is_waiting() const { return !end_ && !is_opened(); }
  [[nodiscard]] std::optional<Code> end() const { return end_; }

  void send(Reply reply) {
    const net::ResponderPtr self{this};
    close(Code::ok);
    respond_unary(exchange(), std::move(reply));
  }
  void fail(const Error& error) {
    const net::ResponderPtr self{this};
    close(error.code);
    respond_unary(exchange(), error);
  }
  void hand_over() {
    deadline_.disarm();
    open([this](const net::RequestHead& held, net::ExchangePtr exchange) {
      return relay_.open(held, std::move(exchange));
    });
  }

 private:
  void before_body(std::size_t bytes) override {
    if (is_waiting() && body().size() + bytes > kDirectRequestBytesMax) hand_over();
  }
  void given_up() override {
    if (is_waiting()) close(Code::cancelled);
  }
  void close(Code code) {
    deadline_.disarm();
    end_ = code;
  }

  net::Application& relay_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  net::Timer deadline_;
  std::optional<Code> end_;
};

DirectReads::DirectReads(const GrpcContext& grpc, const net::Shortcut& place)
    : grpc_{grpc},
      place_{place},
      store_{grpc.services.replica.store()},
      resident_{grpc.services.maintenance.resident_reader()} {
  place_.thread.at_turn_end([this] { end_turn(); });
}

DirectReads::~DirectReads() = default;

net::ResponderPtr DirectReads::open(const net::RequestHead& head, net::ExchangePtr exchange) {
  if (!is_plain_range(head)) return place_.relay.open(head, std::move(exchange));
  const auto timeout = grpc::parse_timeout(head.headers->find("grpc-timeout"));
  if (head.headers->has("grpc-timeout") && timeout < kDirectTimeoutMin) {
    return place_.relay.open(head, std::move(exchange));
  }
  return arrived_.emplace_back(new Request{place_.relay, head, std::move(exchange), timeout});
}

void DirectReads::end_turn() {
  sent_in_turn_ = 0;
  if (arrived_.empty()) return;
  std::array<ReadBatch, 2> batches{{{.is_serializable = false}, {.is_serializable = true}}};
  std::array<Requests, 2> requests;
  for (auto& request : std::exchange(arrived_, {})) {
    if (!request->is_waiting()) continue;
    bool is_serializable = false;
    auto read = request->parse(grpc_.message_bytes_max, is_serializable);
    if (!read) {
      request->hand_over();
      continue;
    }
    const std::size_t kind = is_serializable ? 1 : 0;
    batches[kind].reads.push_back(*std::move(read));
    requests[kind].push_back(std::move(request));
  }
  for (const std::size_t kind : {0u, 1u}) {
    if (!requests[kind].empty()) ask_main(std::move(batches[kind]), std::move(requests[kind]));
  }
}

void DirectReads::ask_main(ReadBatch batch, Requests requests) {
  batch.number = ++batches_;
  waiting_.emplace(batch.number, std::move(requests));
  place_.main.post([this, batch = std::move(batch)]() mutable {
    admit(grpc_.services, std::move(batch), [this](ReadBatch admitted) {
      place_.thread.post(
          [this, admitted = std::move(admitted)]() mutable { serve(std::move(admitted)); });
    });
  });
}

void DirectReads::serve(ReadBatch batch) {
  const Requests requests = std::move(waiting_.extract(batch.number).mapped());
  const auto begun = std::chrono::steady_clock::now();
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (requests[i]->is_waiting()) serve(batch, batch.reads[i], *requests[i]);
    batch.reads[i].end = requests[i]->end();
  }
  batch.read_time = (std::chrono::steady_clock::now() - begun) / std::ssize(requests);
  place_.main.post([this, batch = std::move(batch)] { v3::account(grpc_, batch); });
}

void DirectReads::serve(const ReadBatch& batch, DirectRead& read, Request& request) {
  if (!batch.confirmed) return request.fail(batch.confirmed.error());
  if (read.is_declined) return request.hand_over();
  mvcc::RangeOp op = read.query.op;
  op.range = mvcc::KeyRange::of(read.query.key, read.query.range_end);
  const auto found = mvcc::read_short(store_, op, batch.header.revision, resident_);
  if (!found) return request.hand_over();
  Reply reply = encoded(batch.header, *found, op.is_keys_only ? Values::without : Values::with);
  if (sent_in_turn_ + reply.size() > batch.free_bytes / kPartsOfBudget) return request.hand_over();
  sent_in_turn_ += reply.size();
  read.response_bytes = reply.size();
  read.response_count = found->count;
  request.send(std::move(reply));
}

}  // namespace quorate::v3
