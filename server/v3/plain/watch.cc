// GET with ?watch: one watch of the Watch service, sent as server-sent events.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proto/rpc.pb.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

using etcdserverpb::WatchRequest;
using etcdserverpb::WatchResponse;

// A compaction at revision 7 keeps only the last change of each key in revision 7. After a
// transaction that changed a key twice, the id "7.2" would then skip the wrong events.
bool is_place_compacted(EventId place, Revision compacted) {
  return place.is_partial() && place.revision <= compacted.value();
}

// Turns the responses of the Watch service into events. Thread: one at a time; see convert().
struct EventText {
  std::string of(const std::vector<std::string>& frames, Revision compacted) {
    std::string text;
    for_each_message(frames, [&](std::string_view response) {
      add(response, compacted, text);
      return !end;
    });
    return text;
  }

  void add(std::string_view response, Revision compacted, std::string& text) {
    if (number_field(response, WatchResponse::kCanceledFieldNumber) != 0) {
      // After check(), the service refuses a watch only if all watches have used up their memory.
      const bool is_compacted =
          number_field(response, WatchResponse::kCompactRevisionFieldNumber) != 0;
      end = is_compacted ? etcd_error::kCompacted() : etcd_error::kTooManyRequests();
    } else if (number_field(response, WatchResponse::kCreatedFieldNumber) != 0) {
      writer.ready(header_revision(response), text);
    } else if (bytes_field(response, WatchResponse::kEventsFieldNumber).empty()) {
      writer.progress(header_revision(response), text);
    } else if (is_place_compacted(writer.place(), compacted)) {
      end = etcd_error::kCompacted();
    } else {
      writer.changes(response, text);
    }
  }

  EventWriter writer;
  std::optional<Error> end{};  // of the stream, after the text so far
};

// A slow client needs no buffer here: the watch waits at its place in the history while the call is
// backlogged.
class EventStream final : public Operation {
 public:
  explicit EventStream(Accepted&& accepted, bool is_event_source)
      : Operation{std::move(accepted)}, is_event_source_{is_event_source} {
    // A member without a leader hears of no changes. Its clients must not take that for silence.
    caller_.needs_leader = true;
  }

 private:
  // The stream lives while its call is open.
  class WatchCall final : public GatewayCall {
   public:
    WatchCall(EventStream& stream, const Route& route)
        : GatewayCall{stream.services(), route, stream.response_.exchange(), stream.caller_},
          stream_{stream},
          counters_{route.counters} {}

    void send(Reply reply) override { send_frames(reply.take_framed(), 1); }
    void send_frames(std::vector<std::string> chunks, std::size_t messages) override {
      if (!is_open()) return;
      counters_.msg_sent->add(messages);
      const std::size_t bytes = bytes_in(chunks);
      count_sent(bytes);
      convert(
          bytes,
          [text = stream_.text_, chunks = std::move(chunks),
           compacted = stream_.services().replica.store().compacted()] {
            return text->of(chunks, compacted);
          },
          [this](std::string events) {
            const net::ResponderPtr stream{&stream_};
            stream_.write(std::move(events));
          });
    }
    void finish() override { fail(etcd_error::kStopped()); }
    void fail(const Error& error) override {
      if (!is_open()) return;
      const CallPtr self{this};
      const net::ResponderPtr stream{&stream_};
      const bool is_new = stream_.handler_ == nullptr;  // an open watch cannot log in again
      if (audit != nullptr && is_new && stream_.restarts_after(error)) audit->will_be_repeated();
      close(error);
      stream_.keep_alive_.disarm();
      stream_.call_ = nullptr;
      is_new ? stream_.fail(error) : stream_.report(error);
    }

   private:
    EventStream& stream_;
    const metrics::GrpcMethod& counters_;
  };

  // ---- Beginning

  // The read index makes "from now on" mean the same on every member. It also tells an id from the
  // future from one that this member has not applied yet.
  void start() override {
    const Route& route = route_of("/watch");
    const boost::intrusive_ptr<GatewayCall> call{new WatchCall{*this, route}};
    call_ = call;
    services().lasting.add_stream(*call, route.method);
    if (const Status served = admit(route.method, services(), *call, {}); !served) {
      return call->end(served.error());
    }
    services().replica.reads().confirm([this, call, &route](Status status) {
      if (!call->is_open()) return;
      const net::ResponderPtr self{this};
      if (status) status = check(*call);
      if (!status) return call->end(status.error());
      handler_ = route.method.open(services(), call);
      handler_->on_message(create_message());
    });
  }

  // The Watch service repeats these checks, but reports them only as text in an open stream.
  [[nodiscard]] Status check(const Call& call) {
    const Status permitted = check_caller(services(), call, [&](const auto& may, const auto& who) {
      return may.watch(who, request_.range_begin(), request_.range_end());
    });
    if (!permitted && call.audit != nullptr && !restarts_after(permitted.error())) {
      call.audit->watches(request_.range_begin(), request_.range_end(), permitted);
    }
    if (!permitted) return permitted.error();
    const mvcc::Store& store = services().replica.store();
    const EventId after = request_.after.value_or(EventId{store.revision().value(), 0});
    if (after.revision > store.revision().value()) return etcd_error::kFutureRevision();
    text_ = std::make_shared<EventText>(EventText{{after, request_.values}});
    if (start_revision() < store.compacted().value() ||
        is_place_compacted(after, store.compacted())) {
      return etcd_error::kCompacted();
    }
    return {};
  }

  [[nodiscard]] std::int64_t start_revision() const {
    const EventId place = text_->writer.place();
    return place.is_partial() ? place.revision : place.revision + 1;
  }

  [[nodiscard]] std::string create_message() const {
    WatchRequest message;
    etcdserverpb::WatchCreateRequest& create = *message.mutable_create_request();
    create.set_key(request_.range_begin());
    create.set_range_end(request_.range_end());
    create.set_start_revision(start_revision());
    return message.SerializeAsString();
  }

  // ---- Streaming

  // The first text is that of the watch's creation.
  void write(std::string text) {
    if (!text.empty()) {
      if (!response_.is_begun()) {
        response_.begin_events();
        arm_keep_alive();
      }
      response_.exchange()->write(std::move(text));
    }
    if (text_->end && call_ != nullptr) call_->end(*text_->end);
  }

  // The progress moves the id of a quiet watch forward, so that a compaction does not overtake it.
  void arm_keep_alive() {
    call_->timers().arm(keep_alive_, request_.keep_alive, [this] {
      if (call_ == nullptr || !call_->is_open()) return;
      const net::ResponderPtr self{this};
      arm_keep_alive();
      if (call_->is_backlogged()) return;
      response_.exchange()->write(std::string{kKeepAliveComment});
      WatchRequest message;
      message.mutable_progress_request();
      handler_->on_message(message.SerializeAsString());
    });
  }

  // A browser's EventSource gives up for good on any status but 200, and reconnects after the end
  // of a stream. So it gets a passing problem as an event.
  void report(const Error& error) override {
    const Problem problem = problem_of(error);
    const bool is_passing = problem.status == 503 || problem.status == 429;
    if (is_event_source_ && is_passing) response_.begin_events();
    if (!response_.is_begun()) return response_.refuse(problem);
    response_.exchange()->write(error_event(problem));
    response_.exchange()->finish({});
  }

  bool is_event_source_;
  std::shared_ptr<EventText> text_;  // once the place is known; shared with a conversion
  std::unique_ptr<StreamHandler> handler_;
  net::Timer keep_alive_;
};

}  // namespace

net::ResponderPtr open_event_stream(Accepted&& accepted) {
  const bool is_event_source = accepted.head.headers->find("accept") == "text/event-stream";
  return new EventStream{std::move(accepted), is_event_source};
}

}  // namespace quorate::v3::plain
