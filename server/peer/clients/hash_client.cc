#include "server/peer/clients/hash_client.h"

#include <utility>

#include "common/json/reader.h"
#include "common/json/writer.h"
#include "common/text/hex.h"
#include "server/peer/base/position.h"
#include "server/peer/wire/time_wire.h"

namespace quorate::peer {
namespace {

// {"header":{"revision":9},"hash":2841596862,"compact_revision":3,"hash_revision":8,"origin":"a1"}
// Only Quorate sends an origin. Go omits fields that are 0. Before version 3.6 etcd sends no
// hash_revision, and its hashes can differ from ours although the members agree: some releases skip
// deletions that others count.
Result<replica::KvHash> hash_of(const Result<http::Response>& response, Revision at) {
  if (!response) return response.error();
  if (response->head.status == 404)
    return Error{Code::unimplemented, "the peer does not support checksums"};
  if (response->head.status != 200) return Error{Code::unavailable, response->body};
  const auto body = json::Value::parse(response->body);
  const auto hash = body["hash"].as<std::uint32_t>();
  if (!hash) return Error{Code::unavailable, "malformed response"};
  const Revision hashed{body["hash_revision"].get<std::int64_t>()};
  if (hashed == Revision{} || (at != Revision{} && hashed != at)) {
    return Error{Code::unimplemented, "the peer returned a different kind of checksum"};
  }
  const auto origin = parse_hex(body["origin"].get<std::string>());
  return replica::KvHash{hashed, Revision{body["compact_revision"].get<std::int64_t>()},
                         Revision{body["header"]["revision"].get<std::int64_t>()}, *hash,
                         MemberId{origin ? *origin : 0}};
}

}  // namespace

void HashClient::ask(const replica::HashQuery& query, replica::KvHashed done) {
  http::Request request{.target = query.kind == replica::HashKind::sum ? kSumPath : kHashPath};
  request.headers.push_back({"Content-Type", "application/json"});
  json::Object body;
  body.add("revision", query.at.value());
  if (query.compacted) body.add("compact_revision", query.compacted->value());
  request.body = body.text();
  // The member may have to read all its history.
  const http::Fetch::Limits limits{.time = std::chrono::minutes{10}, .bytes = 64 * 1024};
  questions_.ask(std::move(request), limits,
                 [at = query.at, done = std::move(done)](const auto& response) mutable {
                   done(hash_of(response, at));
                 });
}

void HashClient::probe(replica::Probed done) {
  using Found = std::optional<replica::Position>;
  const http::Fetch::Limits limits{.time = 2 * context_.options.dial_timeout, .bytes = 4096};
  questions_.ask({.target = kPositionPath}, limits,
                 [this, done = std::move(done)](const Result<http::Response>& response) mutable {
                   if (!response) return done(response.error());
                   // Any web server could say 404; only the member has streams with this one.
                   if (response->head.status == 404 && status_.active_since()) return done(Found{});
                   const auto position = parse_position(*response, context_.me.cluster, peer_);
                   if (!position) return done(position.error());
                   done(Found{*position});
                 });
}

void HashClient::ask_times(Revision from, replica::TimesTold done) {
  const http::Fetch::Limits limits{.time = 2 * context_.options.dial_timeout, .bytes = 128 * 1024};
  questions_.ask({.target = kTimesPath + std::to_string(from.value())}, limits,
                 [this, done = std::move(done)](const Result<http::Response>& response) mutable {
                   if (!response) return done(response.error());
                   done(parse_time_page(*response, context_.me.cluster));
                 });
}

}  // namespace quorate::peer
