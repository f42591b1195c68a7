#include "server/peer/handlers/snapshot_handler.h"

#include <optional>
#include <string>
#include <utility>

#include "common/byte_order.h"
#include "common/ensure.h"
#include "common/text/hex.h"
#include "server/peer/handlers/respond.h"
#include "server/peer/transfer_count.h"
#include "server/peer/wire/message_codec.h"
#include "server/raft/configuration.h"

namespace quorate::peer {
namespace {

constexpr std::size_t kSizeBytes = 8;
// The sender must wait while the snapshot store has more than this left to write.
constexpr std::size_t kUnwrittenBytesMax = std::size_t{4} << 20;

class SnapshotHandler final : public net::Responder {
 public:
  SnapshotHandler(net::ExchangePtr exchange, Transport& transport, replica::SnapshotFormat format)
      : exchange_{std::move(exchange)},
        transport_{transport},
        format_{format},
        stall_{transport.context().loop} {
    watch_progress();
  }

  void on_body(std::string_view bytes) override {
    watch_progress();
    if (is_over_) return;
    if (snapshot_ != nullptr) return write(bytes);
    head_ += bytes;
    if (head_.size() < kSizeBytes) return;
    const std::uint64_t size = get_big_endian<std::uint64_t>(head_.data());
    if (size > kMessageBytesMax) return fail(400, "failed to decode raft message (malformed)");
    if (head_.size() - kSizeBytes < size) return;
    const std::string head = std::exchange(head_, {});
    if (begin(std::string_view{head}.substr(kSizeBytes, size))) {
      write(std::string_view{head}.substr(kSizeBytes + size));
    }
  }

  void on_end() override {
    stall_.cancel();
    if (is_over_) return;
    if (snapshot_ == nullptr) return fail(400, "failed to decode raft message (EOF)");
    snapshot_->finish(
        [self = boost::intrusive_ptr{this}](const Status& saved) { self->on_saved(saved); });
  }

  void on_cancelled() override { end(); }

 private:
  [[nodiscard]] const Context& context() const { return transport_.context(); }

  [[nodiscard]] bool begin(std::string_view bytes) {
    auto parsed = parse_raft_message(bytes);
    if (!parsed || (parsed->message && !is_in_range(*parsed->message))) {
      fail(400, "failed to decode raft message (malformed)");
      return false;
    }
    if (!parsed->message || !parsed->message->snapshot) {
      fail(400, "wrong raft message type");
      return false;
    }
    message_ = *std::move(parsed->message);
    if (transport_.is_removed(message_.from)) {
      fail(403, "cannot process message from removed member");
      return false;
    }
    // The replica keeps the message from Raft, but must learn of a leader that has its ids.
    if (transport_.is_alone()) {
      context().listener.receive(message_);
      fail(400, kHasNoPeers);
      return false;
    }
    if (raft::is_joint(message_.snapshot->conf)) {
      fail(400, "cannot use the snapshot: " + std::string{raft::kJointRefusal});
      return false;
    }
    count_.emplace(context().metrics, TransferCount::Direction::receive, message_.from);
    context().log.info("receiving database snapshot",
                       {{"snapshot-index", message_.snapshot->index.value()},
                        {"remote-snapshot-sender-id", to_hex(message_.from)}});
    snapshot_ =
        transport_.snapshots().receive(*message_.snapshot, format_, std::string{parsed->document});
    return true;
  }

  void write(std::string_view bytes) {
    if (bytes.empty()) return;
    if (Peer* const peer = transport_.find(message_.from)) peer->count_received(bytes.size());
    unwritten_ += bytes.size();
    exchange_->hold_body(unwritten_ > kUnwrittenBytesMax);
    snapshot_->write(std::string{bytes},
                     [self = boost::intrusive_ptr{this}, size = bytes.size()](
                         const Status& written) { self->on_written(written, size); });
  }

  void on_written(const Status& written, std::size_t size) {
    if (is_over_) return;
    if (!written) return fail(500, "failed to save KV snapshot (" + written.error().message + ")");
    ENSURE(size <= unwritten_);
    unwritten_ -= size;
    exchange_->hold_body(unwritten_ > kUnwrittenBytesMax);
  }

  void on_saved(const Status& saved) {
    if (is_over_) return;
    if (!saved) {
      const int status = saved.error().code == Code::data_loss ? kCorruptSnapshotStatus : 500;
      return fail(status, "failed to save KV snapshot (" + saved.error().message + ")");
    }
    context().log.info("received and saved database snapshot",
                       {{"snapshot-index", message_.snapshot->index.value()},
                        {"remote-snapshot-sender-id", to_hex(message_.from)}});
    ENSURE(count_.has_value());
    count_->succeed();
    context().listener.receive(std::move(message_));
    respond(*exchange_, context().me, 204);
    end();
  }

  void fail(int status, std::string text) {
    context().log.warn("failed to receive database snapshot",
                       {{"remote-snapshot-sender-id", to_hex(message_.from)}, {"error", text}});
    exchange_->hold_body(false);
    respond(*exchange_, context().me, status, std::move(text));
    end();
  }

  void end() {
    is_over_ = true;
    count_.reset();
    stall_.cancel();
    // Destroy the snapshot later: this call may come from one of its callbacks.
    context().loop.post([snapshot = std::move(snapshot_)]() mutable { snapshot.reset(); });
  }

  void watch_progress() {
    stall_.set(context().options.snapshot_stall_max, [this] {
      const boost::intrusive_ptr self{this};  // reset() drops the connection's reference
      end();
      exchange_->reset(net::ResetCode::cancel);
    });
  }

  net::ExchangePtr exchange_;
  Transport& transport_;
  replica::SnapshotFormat format_;
  Timer stall_;
  std::string head_;  // until the message is complete
  raft::Message message_;
  std::unique_ptr<IncomingSnapshot> snapshot_;
  std::optional<TransferCount> count_;  // while the snapshot arrives
  std::size_t unwritten_ = 0;
  bool is_over_ = false;
};

}  // namespace

net::ResponderPtr open_snapshot(net::ExchangePtr exchange, Transport& transport,
                                replica::SnapshotFormat format) {
  return new SnapshotHandler{std::move(exchange), transport, format};
}

}  // namespace quorate::peer
