#include "server/wiring/state_log.h"

#include <sstream>
#include <string>
#include <vector>

namespace quorate {

void log_state(const replica::Replica& replica, const wal::Wal& wal, const net::Account* clients,
               const Log& log) {
  std::stringstream text;
  replica.dump(text);
  wal.dump(text);
  if (clients != nullptr) clients->dump(text);
  std::vector<std::string> parts;
  for (std::string line; std::getline(text, line);) parts.push_back(line);
  log.info("state of this member", {{"parts", parts}});
}

}  // namespace quorate
