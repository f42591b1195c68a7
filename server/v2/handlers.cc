#include "server/v2/handlers.h"

#include <optional>
#include <string_view>
#include <utility>

#include "server/v2/audited_exchange.h"
#include "server/v2/keys.h"
#include "server/v2/members.h"
#include "server/v2/statistics.h"
#include "server/v2/users.h"

namespace quorate::v2 {
namespace {

// The rest of `path` after `top`: empty, or beginning with a slash. Nothing for any other path.
std::optional<std::string_view> below(std::string_view top, std::string_view path) {
  if (!path.starts_with(top)) return {};
  path.remove_prefix(top.size());
  if (!path.empty() && path.front() != '/') return {};
  return path;
}

}  // namespace

net::ResponderPtr open_handler(Context& context, const net::RequestHead& head,
                               net::ExchangePtr exchange, http::CountedCall* counted) {
  if (context.audit != nullptr) {
    exchange = new AuditedExchange{*context.audit, head, std::move(exchange)};
  }
  if (const auto path = below("/v2/keys", head.path)) {
    return open_keys(context, head, *path, std::move(exchange), counted);
  }
  if (const auto path = below("/v2/members", head.path)) {
    return open_members(context, head, *path, std::move(exchange));
  }
  if (const auto path = below("/v2/stats", head.path)) {
    return open_statistics(context, head, *path, std::move(exchange));
  }
  if (const auto path = below("/v2/auth", head.path)) {
    return open_users(context, head, *path, std::move(exchange));
  }
  if (head.path == "/v2/machines") return open_machines(context, head, std::move(exchange));
  return nullptr;
}

}  // namespace quorate::v2
