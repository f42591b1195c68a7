#include "server/config/load/value_warnings.h"

#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/typed_path.h"
#include "server/config/flags/no_effect.h"

namespace quorate::config {
namespace {

bool takes_path(const ServerFlag& flag) {
  return flag.name.ends_with("-dir") || flag.name.ends_with("-file") ||
         flag.name == "join-cacert" || flag.name == "join-cert" || flag.name == "join-key" ||
         flag.name == "audit-log";
}

// The server creates these paths, and etcd has no such flag.
bool is_own_output(std::string_view setting) {
  return setting == "audit-log" || setting == "backup-dir";
}

// Only a join or a repair reads these files, so a wrong path must not prevent a start.
bool is_read_on_demand(std::string_view setting) {
  return setting == "client-cert-file" || setting == "client-key-file";
}

bool takes_number(const ServerFlag& flag) {
  return std::holds_alternative<std::int64_t*>(flag.target) ||
         std::holds_alternative<std::uint64_t*>(flag.target) ||
         std::holds_alternative<std::uint32_t*>(flag.target) ||
         std::holds_alternative<std::chrono::milliseconds*>(flag.target);
}

// 0 unless the text is a decimal number.
std::int64_t decimal(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? number : 0;
}

class Review {
 public:
  Review(const FlagSet& flags, std::string_view home_dir) : flags_{flags}, home_dir_{home_dir} {}

  void look_at(const ServerFlag& flag, const std::string& typed) {
    if (auto* const* text = std::get_if<std::string*>(&flag.target)) {
      look_for_flag(flag, typed);
      takes_path(flag) ? look_at_path(flag.name, **text) : look_at_text(flag.name, **text);
    } else if (flag.name == "log-outputs") {
      look_for_flag(flag, typed);
    } else if (takes_number(flag)) {
      look_at_number(flag, typed);
    }
  }

  void look_at_path(const std::string& setting, std::string& path) {
    const std::string typed = std::exchange(path, meant_path(path, home_dir_));
    if (path != trimmed(path) || (path.starts_with("~/") && path_exists(path))) {
      warn(setting, typed,
           "A file with exactly this name exists, including its ~, spaces or newline, so the "
           "server uses it. Rename the file while the server is stopped.");
    } else if (setting.ends_with("-dir") && path.find("://") != std::string::npos) {
      warnings.push_back({setting, typed,
                          "It is a URL, but the server writes only to a local directory. Mount the "
                          "storage, and specify its path.",
                          Gravity::refuses_new_member});
    } else if (const auto syntax = unexpanded_syntax(path); !syntax.empty() && !path_exists(path)) {
      warnings.push_back({setting, typed, no_shell(syntax), Gravity::refuses_new_member});
    } else {
      look_for_comment(setting, typed);
    }
  }

  void look_at_units(const Config& c) {
    if (const auto election = c.raft.election_timeout.count(); election <= 30) {
      warn("election-timeout", std::to_string(election), "The unit is milliseconds, not seconds.");
    }
    const bool is_by_size = c.compaction.mode_name == "size";
    const bool has_mode = flags_.is_set("auto-compaction-mode") && !is_by_size;
    if (!has_mode && decimal(c.compaction.retention) >= 1000) {
      warn("auto-compaction-retention", c.compaction.retention,
           "The unit is hours. Set --auto-compaction-mode=revision to count revisions.");
    }
    if (c.limits.max_txn_ops == 0) {
      warn("max-txn-ops", "0", "0 allows no operation. Set a large number to lift the limit.");
    }
    if (c.limits.max_request_bytes == 0) {
      warn("max-request-bytes", "0", "0 allows no write. Set a large number to lift the limit.");
    }
    if (c.metrics.detail != "basic" && !c.metrics.is_extensive()) {
      warn("metrics", c.metrics.detail,
           "It is treated as 'basic'. The other choice is 'extensive'.");
    }
  }

  std::vector<ValueWarning> warnings;

 private:
  void warn(std::string setting, std::string value, std::string reason) {
    warnings.push_back({std::move(setting), std::move(value), std::move(reason)});
  }

  static std::string no_shell(std::string_view syntax) {
    return fmt::format("It has {}, which only a shell would interpret. Write the literal value.",
                       syntax);
  }

  // `--data-dir $UNSET --name=a` gives the directory "--name=a". Only a path gets a warning for
  // Go's spelling -name, and only an output of our own for a misspelled flag.
  void look_for_flag(const ServerFlag& flag, const std::string& typed) {
    const std::string& setting = flag.name;
    const bool is_path = takes_path(flag) || setting == "log-outputs";
    const bool is_long = typed.starts_with("--");
    if (!is_long && !(is_path && typed.starts_with('-'))) return;
    const std::string name = typed.substr(0, typed.find('=')).substr(is_long ? 2 : 1);
    // A member that has run with this value has created the path.
    const bool is_new_output = is_own_output(setting) && !path_exists(typed);
    if (!flags_.names().contains(name) && !(is_long && is_new_output)) return;
    warnings.push_back({setting, typed, "The next flag was parsed as its value. Give it a value.",
                        is_new_output ? Gravity::refuses_any_member : Gravity::refuses_new_member});
  }

  void look_at_text(const std::string& setting, std::string& text) {
    text.resize(without_line_end(text).size());
    if (const auto syntax = unexpanded_syntax(text); !syntax.empty()) {
      warn(setting, text, no_shell(syntax));
    } else if (setting != "initial-cluster" && text != trimmed(text)) {
      warn(setting, text, "The surrounding spaces are part of the value. Remove them.");
    } else {
      look_for_comment(setting, text);
    }
  }

  void look_for_comment(const std::string& setting, const std::string& text) {
    if (values_before_comment(text).empty()) return;
    warn(setting, text,
         "The # and the text after it are part of the value. If that is a comment, move it to a "
         "line of its own. If a directory or a file already has this name, rename that first.");
  }

  void look_at_number(const ServerFlag& flag, const std::string& typed) {
    const std::int64_t value = decimal(text_of(flag.target));
    const std::int64_t as_written = decimal(trimmed(typed));
    if (trimmed(typed).starts_with('0') && as_written != 0 && as_written != value) {
      warn(flag.name, typed,
           fmt::format("A leading zero makes it octal, so it is {}. Remove the zero.", value));
    }
    const std::int64_t least = flag.name == "max-request-bytes" ? 1024 : 65536;
    if (flag.name.ends_with("-bytes") && value > 0 && value < least) {
      warn(flag.name, typed, "The unit is bytes. One GiB is 1073741824.");
    }
  }

  const FlagSet& flags_;
  std::string_view home_dir_;
};

// "a=URL, b=URL" names the member "b", not " b".
void trim_members(std::string& initial_cluster) {
  auto members = split_commas(initial_cluster);
  for (std::string& member : members) member = std::string{trimmed(member)};
  initial_cluster = join_commas(members);
}

}  // namespace

std::vector<ValueWarning> review_values(const FlagSet& flags, Config& config,
                                        std::string_view home_dir) {
  Review review{flags, home_dir};
  const std::string default_dir = config.member.name + ".etcd";
  for (const auto& [name, typed] : flags.given()) {
    const ServerFlag& flag = *flags.names().at(name);
    if (!is_without_effect(flag.name)) review.look_at(flag, typed);
  }
  // If a line end was just stripped from the name, keep using the data directory of the old name.
  const bool has_moved = default_dir != config.member.name + ".etcd";
  if (config.member.data_dir.empty() && has_moved && path_exists(default_dir)) {
    config.member.data_dir = default_dir;
  }
  for (std::string& output : config.log.outputs) review.look_at_path("log-outputs", output);
  trim_members(config.cluster.initial_cluster);
  review.look_at_units(config);
  for (ValueWarning& warning : review.warnings) {
    if (is_read_on_demand(warning.setting)) warning.gravity = Gravity::warning;
  }
  return std::move(review.warnings);
}

// After a closing quote, systemd drops the spaces: `"a" # disk` gives `a# disk`.
std::vector<std::string> values_before_comment(std::string_view text) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
  std::vector<std::string> values;
  for (auto at = text.find('#'); at != std::string_view::npos; at = text.find('#', at + 1)) {
    const bool is_apart =
        (at > 0 && is_blank(text[at - 1])) || (at + 1 < text.size() && is_blank(text[at + 1]));
    if (!is_apart) continue;
    std::string_view value = trimmed(text.substr(0, at));
    if (is_in_quotes(value)) value = value.substr(1, value.size() - 2);
    values.emplace_back(value);
  }
  return values;
}

}  // namespace quorate::config
