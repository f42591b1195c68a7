#include "server/peer/handlers/respond.h"

#include <utility>

#include "common/text/hex.h"
#include "server/http/text_handler.h"

namespace quorate::peer {

net::ResponderPtr open_refusal(net::ExchangePtr exchange, const Identity& me,
                               const Refusal& refusal) {
  return http::open_handler(std::move(exchange), refusal.status, {http::kPlainText, http::kNoSniff},
                            std::string{refusal.text} + "\n",
                            {"x-etcd-cluster-id", to_hex(me.cluster)});
}

void response_text(net::Exchange& exchange, int status, std::string text) {
  exchange.respond(status, {http::kPlainText, http::kNoSniff}, std::move(text) + "\n");
}

void respond(net::Exchange& exchange, const Identity& me, int status, std::string text) {
  const std::string cluster = to_hex(me.cluster);
  net::HeaderLines lines{{"x-etcd-cluster-id", cluster}};
  if (!text.empty()) {
    lines.push_back(http::kPlainText);
    lines.push_back(http::kNoSniff);
    text += '\n';
  }
  exchange.respond(status, lines, std::move(text));
}

}  // namespace quorate::peer
