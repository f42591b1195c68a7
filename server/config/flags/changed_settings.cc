#include "server/config/flags/changed_settings.h"

#include <cstddef>

#include "server/config/flags/derive.h"
#include "server/config/flags/flag.h"
#include "server/config/flags/secrets.h"

namespace quorate::config {

std::vector<std::string> changed_settings(Config config) {
  Config usual;
  set_default_urls(usual);
  fit_to(config.resources, usual, FlagSet{usual});
  const std::vector<ServerFlag> usual_flags = flag_table(usual);
  const std::vector<ServerFlag> flags = flag_table(config);
  std::vector<std::string> changed;
  for (std::size_t i = 0; i < flags.size(); ++i) {
    const std::string value = text_of(flags[i].target);
    if (value == text_of(usual_flags[i].target)) continue;
    const std::string& name = flags[i].name == kOnlyInFile ? flags[i].file_key : flags[i].name;
    changed.push_back("--" + name + '=' + loggable(name, value));
  }
  return changed;
}

}  // namespace quorate::config
