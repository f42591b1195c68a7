#include "server/peer/stream_receiver.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/text/hex.h"

namespace quorate::peer {
namespace {

constexpr std::string_view kAdviceOnOtherCluster =
    "The two data directories belong to different clusters. A new member needs an empty data "
    "directory and --initial-cluster-state=existing. Restored members need the same "
    "--initial-cluster and --initial-cluster-token.";

// A stream that has lasted is dialed again at once, to learn whether the member's process has
// ended. The system may close a process's listener a moment after its connections, so the pauses
// begin with this one, and double up to Options::redial_interval.
constexpr std::chrono::nanoseconds kFirstPause = std::chrono::milliseconds{2};

}  // namespace

using std::chrono::steady_clock;

StreamReceiver::StreamReceiver(const Context& context, MemberId peer, StreamKind kind,
                               Addresses& addresses, PeerStatus& status)
    : context_{context},
      peer_{peer},
      kind_{kind},
      addresses_{addresses},
      status_{status},
      reader_{kind, peer, context.me.member},
      timer_{context.loop},
      pause_{context.options.redial_interval} {
  dial();
}

void StreamReceiver::dial() {
  client_ = addresses_.pick();
  if (client_ == nullptr) return ended({Code::unavailable, "no address is known"});
  reader_ = FrameReader{kind_, peer_, context_.me.member};
  http::Request request{.target = stream_path(kind_, context_.me.member),
                        .headers = peer_headers_of(context_.me)};
  request.headers.push_back({"X-Raft-To", to_hex(peer_)});
  call_.emplace(client_->start(std::move(request),
                               {.head = [this](const http::ResponseHead& head) { on_head(head); },
                                .body = [this](std::string_view bytes) { on_body(bytes); },
                                .ended =
                                    [this] {
                                      ended(refusal_.value_or(Error{Code::unavailable, "EOF"}));
                                    },
                                .failed = [this](const Error& error) { ended(error); }}));
  heard_ = steady_clock::now();
  timer_.set(context_.options.silence_max, [this] { look_for_life(); });
}

void StreamReceiver::on_head(const http::ResponseHead& head) {
  heard_ = steady_clock::now();
  is_open_ = head.status == 200;
  if (head.status == kRemovedSender.status) context_.reports.removed();
  const std::string_view cluster = head.find("x-etcd-cluster-id");
  if (!is_open_ && !cluster.empty() && cluster != to_hex(context_.me.cluster)) {
    // Start scripts look for this value of "error".
    context_.log.warn("request sent was ignored by remote peer due to cluster ID mismatch",
                      {{"remote-peer-id", to_hex(peer_)},
                       {"remote-peer-cluster-id", cluster},
                       {"advice", kAdviceOnOtherCluster},
                       {"local-member-id", to_hex(context_.me.member)},
                       {"local-member-cluster-id", to_hex(context_.me.cluster)},
                       {"error", kOtherCluster.text}});
  }
  // Read a refusal to its end, so that the next attempt can use the same connection.
  if (!is_open_) {
    refusal_ = refusal_of(context_.me, head);
    return addresses_.rejected();
  }
  status_.set_version(head.find("x-server-version"));
  status_.reached();
  context_.log.info("established TCP streaming connection with remote peer",
                    {{"stream-reader-type", name_of(kind_)},
                     {"local-member-id", to_hex(context_.me.member)},
                     {"remote-peer-id", to_hex(peer_)}});
  opened_ = heard_;
  addresses_.stream_opened();
  status_.departure().stream_opened();
  status_.departure().served_by(kind_, head.find(kProcess));
}

void StreamReceiver::on_body(std::string_view bytes) {
  if (refusal_) return;
  const auto now = steady_clock::now();
  // This process has stood still. The socket may hold proposals whose callers gave up long ago.
  if (now - heard_ >= context_.options.silence_max) {
    return ended({Code::unavailable, "this member has not read the stream for too long"});
  }
  heard_ = now;
  status_.count_received(bytes.size());
  const Status ok = reader_.read(bytes, [this](raft::Message message) {
    context_.traffic.received.count(message, heard_);
    context_.listener.receive(std::move(message));
  });
  if (!ok) ended(ok.error());
}

void StreamReceiver::look_for_life() {
  const auto end = heard_ + context_.options.silence_max;
  if (steady_clock::now() >= end)
    return ended({Code::unavailable, "timed out reading from the peer"});
  // A post from before the stream opened may have failed since, and no later post need follow.
  if (is_open_) status_.reached();
  timer_.set(end, [this] { look_for_life(); });
}

void StreamReceiver::ended(const Error& why) {
  const bool is_unknown_sender = refusal_ && why.code == Code::not_found;
  call_.reset();
  refusal_.reset();
  const std::chrono::nanoseconds interval = context_.options.redial_interval;
  if (std::exchange(is_open_, false)) {
    status_.departure().stream_closed();
    pause_ = steady_clock::now() - opened_ < interval ? interval : std::chrono::nanoseconds{};
    context_.metrics.peer_received_failures.with({to_hex(peer_)}).add();
    context_.log.warn("lost TCP streaming connection with remote peer",
                      {{"stream-reader-type", name_of(kind_)},
                       {"local-member-id", to_hex(context_.me.member)},
                       {"remote-peer-id", to_hex(peer_)},
                       {"error", why.message}});
  } else {
    addresses_.dialed(client_, is_refusal(why));
    addresses_.failed(client_);
  }
  // A new member knows no sender until it has its snapshot, but it accepts posts. So its refusal
  // does not make it inactive.
  if (!is_unknown_sender || !status_.active_since()) {
    status_.failed("dial " + to_hex(peer_) + " on " + std::string{name_of(kind_)}, why);
  }
  timer_.set(pause_, [this] { dial(); });
  // A failed handshake costs both members far more CPU time than a refused connection.
  const auto longest =
      is_of_tls(why.connect_failure) ? context_.options.reconnect_interval : interval;
  pause_ = std::min(std::max(2 * pause_, kFirstPause), longest);
  if (is_refusal(why) && addresses_.do_all_refuse()) status_.departure().all_addresses_refused();
}

}  // namespace quorate::peer
