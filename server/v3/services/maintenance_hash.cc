// Hash and HashKV of etcdserverpb.Maintenance.
#include <chrono>
#include <memory>
#include <utility>

#include "server/mvcc/history_hash.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/maintenance_service.h"

namespace quorate::v3 {
namespace {

using replica::HistoryConsumer;

// Hashes the whole history. Keeps itself alive until it has responded or is cancelled.
class HashResponder : public net::Counted<HashResponder>, public HistoryConsumer {
 public:
  HashResponder(Services& services, CallPtr call, Revision at, replica::HashTimes& times)
      : services_{services},
        call_{std::move(call)},
        hash_{services.replica.store(), at},
        times_{times} {}

  void start() {
    self_ = this;
    call_->on_cancelled([this] {
      read_->cancel();
      end();
    });
    read_ = services_.replica.reads().make_history_read(RowNumber{}, *this);
    read_->start(hash_);
  }

 protected:
  [[nodiscard]] const mvcc::HistoryHash& hash() const { return hash_; }
  [[nodiscard]] const Services& services() const { return services_; }

 private:
  [[nodiscard]] virtual Reply reply() const = 0;

  Wants on_rows(std::span<const mvcc::RowPtr> rows) override {
    for (const auto& row : rows) {
      if (hash_.add(*row)) continue;
      on_end();
      return Wants::nothing;
    }
    return Wants::more;
  }
  void on_end() override {
    times_.add(std::chrono::steady_clock::now() - begun_);
    call_->send(reply());
    end();
  }
  void on_failed(const Error& error) override {
    call_->fail(error);
    end();
  }
  void end() {
    call_->on_cancelled(nullptr);
    self_ = nullptr;  // last: may destroy this
  }

  Services& services_;
  CallPtr call_;
  mvcc::HistoryHash hash_;
  replica::HashTimes& times_;
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  std::shared_ptr<replica::HistoryRead> read_;
  boost::intrusive_ptr<HashResponder> self_;  // while it runs
};

class HashKvResponder final : public HashResponder {
 public:
  using HashResponder::HashResponder;

 private:
  [[nodiscard]] Reply reply() const override {
    etcdserverpb::HashKVResponse response;
    fill_header(services().header(), *response.mutable_header());
    response.set_hash(hash().value());
    response.set_compact_revision(hash().compacted().value());
    response.set_hash_revision(hash().at().value());
    return Reply{response};
  }
};

// etcd's Hash is a checksum of its whole backend file, which differs between members anyway. So any
// number that tells states apart will do.
class PlainHashResponder final : public HashResponder {
 public:
  using HashResponder::HashResponder;

 private:
  [[nodiscard]] Reply reply() const override {
    etcdserverpb::HashResponse response;
    fill_header(services().header(), *response.mutable_header());
    response.set_hash(hash().value());
    return Reply{response};
  }
};

// Responds with the hash that was saved when the revision was compacted. Corruption checks compare
// these hashes.
void respond_with_kept(Services& services, const CallPtr& call,
                       const replica::CompactionHash& kept) {
  etcdserverpb::HashKVResponse response;
  fill_header(services.header(), *response.mutable_header());
  response.set_hash(kept.value);
  response.set_compact_revision(kept.before.value());
  response.set_hash_revision(kept.at.value());
  call->send(Reply{response});
}

template <class Response>
void start_hash(Services& services, const CallPtr& call, Revision at, replica::HashTimes& times) {
  const boost::intrusive_ptr<Response> response{new Response{services, call, at, times}};
  response->start();
}

}  // namespace

void maintenance_hash(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::HashRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!permit(services, *call, auth::Action::hash)) return;
  start_hash<PlainHashResponder>(services, call, services.replica.store().revision(),
                                 services.counters().hashes);
}

void maintenance_hash_kv(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::HashKVRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (!permit(services, *call, auth::Action::hash)) return;
  const Revision asked{request.revision()};
  const auto finish = [&services, call, asked](const auto& kept) {
    if (kept) return respond_with_kept(services, call, *kept);
    const auto at = services.replica.store().read_revision(asked);
    if (!at) return call->fail(at.error());
    // As in etcd, a negative revision is not an error: it hashes no rows.
    start_hash<HashKvResponder>(services, call, asked < Revision{} ? asked : *at,
                                services.counters().kv_hashes);
  };
  const bool wants_newest = asked == Revision{};
  if (wants_newest) return finish(std::optional<replica::CompactionHash>{});
  services.replica.compaction_hashes().find(asked, finish);
}

}  // namespace quorate::v3
