#include "server/config/load/unread_settings.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <sstream>

#include "common/text/comma_list.h"
#include "common/text/spelling.h"
#include "common/text/typed_path.h"
#include "server/config/config_error.h"
#include "server/config/flags/environment.h"

namespace quorate::config {
namespace {

enum class AsksIf : std::uint8_t { never, present, filled, on, not_yes };

struct KnownName {
  std::string_view bare;  // without "peer" and "client" in front
  std::size_t edits_max;  // few, where a script's own variable may have a similar name
  AsksIf asks_if;
  Protection protection = Protection::login;
};

// The first row that matches counts.
constexpr KnownName kProtectiveNames[] = {
    {"crtfile", 0, AsksIf::never},
    {"certpath", 0, AsksIf::never},
    {"certauth", 2, AsksIf::on, Protection::certificate},
    {"certauthenabled", 0, AsksIf::on, Protection::certificate},
    {"certauthentication", 0, AsksIf::on, Protection::certificate},
    {"trustedcafile", 2, AsksIf::filled, Protection::ca},
    {"trustedca", 0, AsksIf::filled, Protection::ca},
    {"cafile", 0, AsksIf::filled, Protection::ca},  // its name up to etcd 3.3
    {"crlfile", 1, AsksIf::filled, Protection::crl},
    {"certallowedcn", 2, AsksIf::filled, Protection::allowed_names},
    {"allowedcn", 1, AsksIf::filled, Protection::allowed_names},
    {"certallowedhostname", 2, AsksIf::filled, Protection::allowed_names},
    {"allowedhostname", 1, AsksIf::filled, Protection::allowed_names},
    {"rootpasswordfile", 2, AsksIf::present},
    {"rootpasswordpath", 0, AsksIf::filled},
    {"rootpassfile", 1, AsksIf::filled},
    {"rootpassword", 2, AsksIf::filled},
    {"rootpass", 0, AsksIf::filled},
    {"enableauth", 0, AsksIf::on},
    {"enableauthentication", 0, AsksIf::on},
    {"authenable", 1, AsksIf::on},
    {"allownoneauthentication", 2, AsksIf::not_yes, Protection::login_or_certificate},
    {"backupdir", 1, AsksIf::filled, Protection::backup_dir},
    {"backupurl", 1, AsksIf::filled, Protection::backup_url},
    {"datadir", 2, AsksIf::filled, Protection::data_dir},
    {"datadirectory", 0, AsksIf::filled, Protection::data_dir},
    {"name", 0, AsksIf::filled, Protection::data_dir},  // the default directory is NAME.etcd
};

bool value_asks(AsksIf asks_if, std::string_view text) {
  const std::string_view value = trimmed(text.substr(0, text.find(" #")));
  constexpr std::array<std::string_view, 5> kUnset{"", "~", "null", "''", "\"\""};
  constexpr std::array<std::string_view, 3> kYes{"1", "true", "yes"};
  const bool is_filled = std::ranges::count(kUnset, value) == 0;
  switch (asks_if) {
    case AsksIf::never:
      return false;
    case AsksIf::present:
      return true;
    case AsksIf::filled:
      return is_filled;
    case AsksIf::on:  // a path belongs to a script's variable, such as ETCD_CLIENT_CERT_PATH
      return !is_switched_off(value) && value.find_first_of("/.") == value.npos;
    case AsksIf::not_yes:  // as Bitnami's scripts read it
      return is_filled && std::ranges::count(kYes, bare_name(value)) == 0;
  }
  return false;
}

struct NameMatch {
  const KnownName* known;
  bool is_for_peers;
};

std::optional<NameMatch> match_name(std::string_view name) {
  const std::string whole = bare_name(name);
  std::string_view bare = without_program(whole);
  // Bitnami's image writes ETCD_CFG_* into its configuration file.
  if (bare.starts_with("cfg")) bare.remove_prefix(3);
  constexpr std::string_view kMap = "transportsecurity";
  if (const auto at = bare.find(kMap); at != bare.npos) bare.remove_prefix(at + kMap.size());
  for (const KnownName& known : kProtectiveNames) {
    std::size_t least = known.edits_max + 1;
    bool is_for_peers = false;
    for (const std::string_view side : {"", "client", "peer", "peerclient"}) {
      const std::string right = std::string{side} + std::string{known.bare};
      if (bare.size() > right.size() + known.edits_max) continue;
      const std::size_t edits = edit_distance(bare, right);
      if (edits >= least) continue;
      least = edits;
      is_for_peers = side.starts_with("peer");
    }
    // ETCD_BACKUPS_DIR and the like belong to backup scripts.
    const bool is_of_script = bare != whole && known.bare.starts_with("backup") && least > 0;
    if (least <= known.edits_max && !is_of_script) return NameMatch{&known, is_for_peers};
  }
  return {};
}

std::string label_for(std::string_view name) {
  std::string label{name};
  const auto is_odd = [](char c) {
    return std::isprint(static_cast<unsigned char>(c)) == 0 || c == '"' || c == '\\';
  };
  std::ranges::replace_if(label, is_odd, '?');
  return label;
}

std::string variable_in(const std::string& entry) {
  return entry.substr(0, entry.find('='));
}

std::string value_in(const std::string& entry) {
  return entry.substr(std::min(variable_in(entry).size() + 1, entry.size()));
}

bool is_for_server(const std::string& variable) {
  const std::string bare = bare_name(variable);
  const std::string_view rest = without_program(bare);
  return rest != bare && !rest.starts_with("ctl") && !rest.starts_with("utl");
}

}  // namespace

// `name` may be a path in the file.
void UnreadSettings::add(std::string_view name, std::string_view value, const std::string& advice) {
  auto match = match_name(name);
  if (!match) match = match_name(name.substr(name.rfind('/') + 1));
  if (!match || !value_asks(match->known->asks_if, value)) return;
  const bool is_for_peers =
      match->is_for_peers || bare_name(name).find("peer") != std::string::npos;
  all_.push_back({label_for(name), match->known->protection, is_for_peers, advice});
  const std::string_view bare = match->known->bare;
  if (match->known->protection == Protection::data_dir) {
    all_.back().directory = std::string{trimmed(value)} + (bare == "name" ? ".etcd" : "");
  }
  // These names come from other programs, so no suggestion for a typo leads to ours.
  if (bare == "cafile") {
    all_.back().advice += is_for_peers ? " The flag for a CA is --peer-trusted-ca-file."
                                       : " The flag for a CA is --trusted-ca-file.";
  } else if (match->known->protection == Protection::login && bare != "rootpasswordfile" &&
             advice.find("--root-password-file") == std::string::npos) {
    all_.back().advice += " --root-password-file enables authentication.";
  }
}

// Wrong quotes join two arguments, an empty variable makes a flag the value of the one before, and
// nothing may expand a variable such as ETCD_OPTS.
void UnreadSettings::add_words(const std::string& setting, const std::string& value) {
  std::istringstream words{value};
  for (std::string word; words >> word;) {
    const bool has_value = word.find('=') != std::string::npos;
    if (!word.starts_with('-') && !(has_value && word.starts_with("ETCD_"))) continue;
    add(variable_in(word), has_value ? value_in(word) : "true",
        "It is part of the value of " + label_for(setting) + ". Pass it separately.");
  }
}

// The value is flattened, so an item such as "tls: client-cert-auth: true" has several keys.
void UnreadSettings::add_nested(const IgnoredKey& map) {
  constexpr std::size_t kBytesMax = 16384;  // no map of TLS settings is longer
  std::istringstream lines{map.value.substr(0, kBytesMax)};
  for (std::string line; std::getline(lines, line);) {
    for (const std::string& item : split_commas(line)) {
      std::string path = map.key;
      std::string_view rest = item;
      for (auto colon = rest.find(": "); colon != rest.npos; colon = rest.find(": ")) {
        const std::string_view key = trimmed(rest.substr(0, colon));
        rest.remove_prefix(colon + 2);
        if (key == path) continue;  // a line after the end of the settings has its own key
        add(path.append("/").append(key), rest, map.reason);
      }
    }
  }
}

void UnreadSettings::add_command_line(const FlagSet& flags,
                                      const std::vector<std::string>& environment) {
  for (const auto& [name, value] : flags.given()) add_words("--" + name, value);
  for (const std::string& entry : environment) {
    const std::string variable = variable_in(entry);
    if (variable == "ALLOW_NONE_AUTHENTICATION") {
      add(variable, value_in(entry), "Set a password with --root-password-file.");
    } else if (variable == "ETCD_ROOT_PASSWORD") {
      add(variable, value_in(entry),
          "Only the container image reads it. Use --root-password-file.");
    } else if (is_for_server(variable) && !is_known_variable(flags, variable)) {
      add(variable, value_in(entry), "It is unknown. `quorate --help` lists the settings.");
      add_words(variable, value_in(entry));
    }
  }
}

void UnreadSettings::add_beside_file(const FlagSet& flags,
                                     const std::vector<std::string>& environment) {
  const std::string advice =
      "Move it into the configuration file, which replaces all flags and variables.";
  for (const auto& [name, value] : flags.given()) add("--" + name, value, advice);
  for (const std::string& entry : environment) {
    const std::string variable = variable_in(entry);
    if (is_known_variable(flags, variable)) add(variable, value_in(entry), advice);
  }
}

void UnreadSettings::add_file(const FlagSet& values, const std::vector<IgnoredKey>& ignored) {
  for (const auto& [name, value] : values.given()) add_words(name, value);
  for (const IgnoredKey& each : ignored) {
    std::string_view value = each.value;
    if (value.starts_with(each.key + ':')) value.remove_prefix(each.key.size() + 1);
    add(each.key, value, each.reason);
    add_nested(each);
  }
}

void UnreadSettings::add_unused_file(const std::string& path) {
  if (!path_exists(path)) return;
  const std::string advice = "It is in " + path + ". Name that file in ETCD_CONFIG_FILE.";
  Config unused;
  FlagSet values{unused};
  try {
    (void)apply_file(values, path);
  } catch (const ConfigError&) {
    return;  // no server could start with this file, so it protects nothing elsewhere either
  }
  for (const auto& [name, value] : values.given()) add(name, value, advice);
}

std::string_view without_program(std::string_view bare) {
  for (const std::string_view prefix : {"etcd", "quoratedefault", "quorate"}) {
    if (bare.starts_with(prefix)) return bare.substr(prefix.size());
  }
  return bare;
}

bool is_switched_off(std::string_view value) {
  constexpr std::array<std::string_view, 11> kOff{"",  "false", "f",    "no",      "n",       "off",
                                                  "0", "none",  "null", "disable", "disabled"};
  if (value.find('\n') == value.npos) value.remove_prefix(value.rfind(':') + 1);
  return std::ranges::count(kOff, bare_name(value)) > 0;
}

bool is_known_variable(const FlagSet& flags, const std::string& variable) {
  return std::ranges::any_of(flags.names(), [&](const auto& each) {
    const std::string own = variable_name(each.first);
    return variable == own || variable == "QUORATE_DEFAULT" + own.substr(own.find('_'));
  });
}

}  // namespace quorate::config
