#include "server/peer/handlers/hash_handler.h"

#include <string>
#include <utility>

#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/text/hex.h"
#include "server/peer/handlers/respond.h"

namespace quorate::peer {
namespace {

// Nothing if the body is malformed.
std::optional<replica::HashQuery> query_of(replica::HashKind kind, const std::string& body) {
  const auto object = json::Value::parse(body);
  const auto revision = object["revision"].as<std::int64_t>();
  if (!object.is_object() || (object["revision"].exists() && !revision)) return {};
  replica::HashQuery query{kind, Revision{revision.value_or(0)}};
  if (const auto compacted = object["compact_revision"].as<std::int64_t>()) {
    query.compacted = Revision{*compacted};
  }
  return query;
}

void respond_with_hash(net::Exchange& exchange, ClusterId cluster, const replica::KvHash& hash) {
  const std::string cluster_text = to_hex(cluster);
  exchange.respond(200, {{"content-type", "application/json"}, {"x-etcd-cluster-id", cluster_text}},
                   json::Object{}
                       .add("header", json::Object{}.add("revision", hash.newest.value()))
                       .add("hash", hash.value)
                       .add("compact_revision", hash.compacted.value())
                       .add("hash_revision", hash.at.value())
                       .add("origin", to_hex(hash.origin))
                       .text());
}

class HashHandler final : public net::Responder {
 public:
  HashHandler(net::ExchangePtr exchange, Transport& transport, replica::HashKind kind)
      : exchange_{std::move(exchange)}, transport_{transport}, kind_{kind} {
    exchange_->limit_body_time();
  }

  void on_body(std::string_view bytes) override {
    if (body_.size() + bytes.size() > kBytesMax) return exchange_->reset(net::ResetCode::cancel);
    body_ += bytes;
  }
  void on_end() override {
    const auto query = query_of(kind_, body_);
    if (!query) return response_text(*exchange_, 400, "error unmarshalling request");
    exchange_->response_may_last();
    const Context& context = transport_.context();
    context.listener.hash_kv(*query, [exchange = exchange_, cluster = context.me.cluster](
                                         const Result<replica::KvHash>& hash) {
      if (!hash) {
        // A corrupt member has no vote, so a starting member must not wait for it.
        const Code code = hash.error().code;
        const bool has_none = code == Code::unimplemented || code == Code::data_loss;
        return response_text(*exchange, has_none ? 404 : 400, hash.error().message);
      }
      respond_with_hash(*exchange, cluster, *hash);
    });
  }
  void on_cancelled() override {}

 private:
  static constexpr std::size_t kBytesMax = 1024;

  net::ExchangePtr exchange_;
  Transport& transport_;
  replica::HashKind kind_;
  std::string body_;
};

}  // namespace

net::ResponderPtr open_hash(net::ExchangePtr exchange, Transport& transport,
                            replica::HashKind kind) {
  return new HashHandler{std::move(exchange), transport, kind};
}

}  // namespace quorate::peer
