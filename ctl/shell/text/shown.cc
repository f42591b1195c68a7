#include "ctl/shell/text/shown.h"

#include <utility>

#include "common/text/hidden_passwords.h"

namespace quorate::ctl {

std::string without_password(std::string endpoint) {
  return without_url_password(std::move(endpoint));
}

}  // namespace quorate::ctl
