#include "server/config/load/load.h"

#include <algorithm>
#include <filesystem>
#include <thread>

#include <fmt/format.h>

#include "common/log/log.h"
#include "common/log/log_sink.h"
#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "common/text/typed_path.h"
#include "server/config/flags/derive.h"
#include "server/config/flags/environment.h"
#include "server/config/flags/file.h"
#include "server/config/flags/flag_set.h"
#include "server/config/flags/help.h"
#include "server/config/flags/join_settings.h"
#include "server/config/flags/no_effect.h"
#include "server/config/flags/rules.h"
#include "server/config/flags/secrets.h"
#include "server/config/load/check.h"
#include "server/config/load/ignored_protection.h"
#include "server/config/load/value_warnings.h"
#include "server/config/start_lines.h"

namespace quorate::config {
namespace {

// Logs the flags that are accepted only for the sake of old command lines.
void warn_of_old_flags(const FlagSet& flags, const Log& log) {
  for (const auto& [name, flag] : flags.names()) {
    if (!flags.is_set(name)) continue;
    if (name == "max-snapshots") {
      log.warn("--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.");
    } else if (name == flag->old_name) {
      log.info("flag has a new name", {{"flag-name", name}, {"new-name", flag->name}});
    } else if (const auto* gate = std::get_if<Gate>(&flag->target)) {
      log.info("flag has become a feature gate",
               {{"flag-name", name}, {"feature-gate", feature_name(gate->feature)}});
    }
  }
}

// File descriptors reserved for everything but client connections.
constexpr std::uint64_t kFileDescriptorsReserved = 150;

RotationLimits rotation_limits(const LogRotation& rotation) {
  RotationLimits limits;
  limits.bytes_max = rotation.max_megabytes << 20;
  limits.backups_max = rotation.max_backups;
  limits.age_max = std::chrono::hours{24 * static_cast<std::int64_t>(rotation.max_days)};
  limits.is_local_time = rotation.is_local_time;
  return limits;
}

// From here on lines go where `config` says.
void open_log(Loaded& to, const LogConfig& config) {
  LogSinkOptions options;
  options.format = config.format;
  options.outputs = config.outputs;
  if (config.enable_rotation) options.rotation = rotation_limits(config.rotation);
  if (const Status opened = to.sink->open(options); !opened) refuse(opened.error().message);
  to.log = Log{to.sink, config.level};
}

Config defaults() {
  Config config;
  set_default_urls(config);
  return config;
}

// A terminal does not prove a person: etcd's own tests read the JSON log from one.
bool allows_plain_lines(const LogConfig& log, const FlagSet& flags, const Surroundings& around) {
  if (!around.args.empty() && program_name(around.args[0]) == "etcd") return false;
  const bool asks_for_json =
      log.format == LogFormat::json && (flags.is_set("log-format") || flags.is_set("logger"));
  return !asks_for_json || std::ranges::none_of(log.outputs, [](const std::string& output) {
    return output == "default" || output == "stderr" || output == "stdout" ||
           output == "/dev/stderr" || output == "/dev/stdout";
  });
}

// Switches to the configured log. Returns the warnings that it has logged.
std::vector<ValueWarning> switch_log(Loaded& to, const FlagSet& flags, const Surroundings& around) {
  flags.check_spellings();
  auto warnings = review_values(flags, to.config, value_of(around.environment, "HOME"));
  check_logging(to.config.log);
  open_log(to, to.config.log);
  to.allows_plain_lines = allows_plain_lines(to.config.log, flags, around);
  if (to.config.log.enable_rotation && to.config.log.rotation.is_compressed) {
    to.log.warn("rotated log files stay uncompressed: this server does not compress them");
  }
  warn_of_old_flags(flags, to.log);
  warn_of_no_effect(flags, to.config, to.log);
  for (const ValueWarning& warning : warnings) {
    to.log.warn("a setting may not mean what was intended",
                {{"setting", warning.setting},
                 {"value", loggable(warning.setting, warning.value)},
                 {"reason", warning.reason}});
  }
  return warnings;
}

void refuse_grave(const std::vector<ValueWarning>& warnings, DataState data) {
  const Gravity least =
      data == DataState::none ? Gravity::refuses_new_member : Gravity::refuses_any_member;
  for (const ValueWarning& warning : warnings) {
    if (warning.gravity < least) continue;
    refuse(fmt::format("invalid value {} for --{}: {}",
                       go_quoted(loggable(warning.setting, warning.value)), warning.setting,
                       warning.reason));
  }
}

// The flags and variables that a configuration file causes to be ignored.
std::vector<std::string> given_beside_file(const FlagSet& flags, const Surroundings& around) {
  std::vector<std::string> given;
  for (const auto& [name, flag] : flags.names()) {
    if (name == "config-file" || name == "version") continue;
    if (flags.is_set(name)) given.push_back("--" + name);
    std::string variable = variable_name(name);
    if (!value_of(around.environment, variable).empty()) given.push_back(std::move(variable));
  }
  return given;
}

std::vector<ValueWarning> read_file(Loaded& to, const std::string& path, const Surroundings& around,
                                    UnreadSettings& unread) {
  to.config = defaults();  // discards the values of the flags
  FlagSet values{to.config};
  const auto ignored = apply_file(values, path);
  drop_defaults(to.config, values, Source::file);
  fit_to(around.resources, to.config, values);
  auto warnings = switch_log(to, values, around);
  for (const IgnoredKey& each : ignored) {
    to.log.warn("ignored a key of the configuration file",
                {{"key", loggable({}, each.key)}, {"reason", each.reason}});
  }
  check_protection_in_file(to.config, values, ignored);
  unread.add_file(values, ignored);
  to.log.info("read the configuration file, which replaces all flags and variables",
              {{"path", path}});
  return warnings;
}

// Bitnami's script passes this file to etcd if it exists. It may name the data directory, or turn
// TLS on. A store in the preset has always run without it.
void check_bitnami_file(const Loaded& to, const Surroundings& around, UnreadSettings& unread) {
  const std::string file = "/opt/bitnami/etcd/conf/etcd.yaml";
  if (!path_exists(file)) return;
  const std::string advice = "Set ETCD_CONFIG_FILE=" + file + ", or unmount the file";
  const std::string problem = "only Bitnami's image finds its configuration file automatically";
  if (to.config.member.is_data_dir_preset && !around.has_data(to.config.member)) {
    refuse(problem + ". " + advice);
  }
  to.log.warn(problem, {{"advice", advice}});
  unread.add_unused_file(file);
}

// As in Bitnami's image, the variable counts beside a configuration file, and a password file wins.
void read_root_password_variable(Loaded& to, const Surroundings& around) {
  const std::string password{trimmed(value_of(around.environment, "ETCD_ROOT_PASSWORD"))};
  if (to.config.auth.root_password_file.empty()) {
    to.config.auth.root_password_variable = password;
  } else if (!password.empty()) {
    to.log.warn("ETCD_ROOT_PASSWORD has no effect beside --root-password-file");
  }
}

// The image's preset makes a shell export ETCD_DATA_DIR, even where a script means a variable of
// its own and builds --data-dir from it. Neither that nor an emptied preset is a conflict.
void drop_repeated_data_dir(std::vector<std::string>& environment, const std::string& flag) {
  if (image_data_dir(environment).empty()) return;
  const std::string value = value_of(environment, "ETCD_DATA_DIR");
  if (value.empty() || (flag + '/').starts_with(value.ends_with('/') ? value : value + '/')) {
    std::erase(environment, "ETCD_DATA_DIR=" + value);
  }
}

std::vector<ValueWarning> read_values(Loaded& to, Surroundings around, UnreadSettings& unread) {
  drop_image_variable(around.environment);
  const std::string program = around.args.empty() ? "quorate" : program_name(around.args[0]);
  FlagSet flags{to.config, program};
  if (!around.args.empty()) flags.parse({around.args.begin() + 1, around.args.end()});
  if (flags.wants_version()) throw version_response(program);

  std::string file = flags.config_file();
  if (file.empty()) file = value_of(around.environment, variable_name("config-file"));
  file = meant_path(file, value_of(around.environment, "HOME"));
  if (!file.empty()) {
    auto warnings = read_file(to, file, around, unread);
    if (const auto given = given_beside_file(flags, around); !given.empty()) {
      to.log.warn("settings outside the configuration file have no effect", {{"settings", given}});
    }
    check_protection(to.config, flags, around.environment, to.log);
    unread.add_command_line(flags, around.environment);
    unread.add_beside_file(flags, around.environment);
    return warnings;
  }
  const bool has_data_dir_flag = flags.is_set("data-dir");
  if (has_data_dir_flag) drop_repeated_data_dir(around.environment, to.config.member.data_dir);
  apply_environment(flags, around.environment, to.log);
  if (const std::string preset = image_data_dir(around.environment); !preset.empty()) {
    to.config.member.is_data_dir_preset = !has_data_dir_flag && to.config.member.data_dir == preset;
    check_bitnami_file(to, around, unread);
  }
  drop_defaults(to.config, flags, Source::command_line);
  fit_to(around.resources, to.config, flags);
  check_protection(to.config, flags, around.environment, to.log);
  unread.add_command_line(flags, around.environment);
  unread.add_unused_file(value_of(around.environment, "ETCD_CONF_FILE"));  // Bitnami's variable
  return switch_log(to, flags, around);
}

// Releases 0.3 and 0.4 took a first argument such as --data-dir=/var/lib/etcd for a program's path,
// and used the default directory. The same command line must not silently get another store now.
// Later releases do not leave the WAL's lock file empty.
void check_abandoned_default(const MemberConfig& member, const Surroundings& around,
                             const Log& log) {
  if (around.has_program_word || around.args.size() < 2) return;
  const std::string& first = around.args[1];
  if (!first.ends_with("/etcd") && !first.ends_with("/quorate")) return;
  if (!first.starts_with("--data-dir=") && !first.starts_with("-data-dir=")) return;
  const std::string typed = first.substr(first.find('=') + 1);
  if (meant_path(typed, value_of(around.environment, "HOME")) != member.data_dir) return;
  std::string used = value_of(around.environment, "QUORATE_DEFAULT_DATA_DIR");
  if (used.empty()) used = member.name + ".etcd";
  std::error_code ignored;
  if (!path_exists(used + "/member/table.db") ||
      std::filesystem::equivalent(used, member.data_dir, ignored)) {
    return;
  }
  if (std::filesystem::file_size(used + "/member/wal/LOCK", ignored) != 0) {
    return log.warn("the default data directory holds a store, but is not in use",
                    {{"unused", used}});
  }
  refuse(fmt::format(
      "releases 0.3 and 0.4 ignored {0} as the first argument, and used {1}, which holds a store. "
      "Set --data-dir={2} to keep that store, or {3} with a final slash to leave it",
      first, used, shell_word(used), shell_word(first + '/')));
}

// `ETCD_DATA_DIR=data # the fast disk` must not hide the store in "data" behind an empty one. A
// directory may really have such a name, so without that evidence the value only gets a warning.
void check_comments(const MemberConfig& member, const Surroundings& around) {
  const auto examine = [&](const std::string& setting, const std::string& value,
                           const std::string& suffix, const std::string& by_default) {
    // Each directory is examined alone, because the other setting may be right.
    const auto has_data = [&](const std::string& directory) {
      MemberConfig alone = member;
      alone.data_dir = directory;
      alone.wal_dir = setting == "wal-dir" ? directory : "";
      return around.has_data(alone);
    };
    for (const std::string& before : values_before_comment(value)) {
      std::string meant = by_default;
      if (!before.empty())
        meant = meant_path(before + suffix, value_of(around.environment, "HOME"));
      if (has_data(value + suffix) || !has_data(meant)) continue;
      refuse(fmt::format(
          "invalid value {} for --{}: the # and the text after it are part of the value, so the "
          "server would not use its data in {}. Move the comment to a line of its own",
          go_quoted(value), setting, go_quoted(meant)));
    }
  };
  const std::string default_dir = member.name + ".etcd";
  if (member.data_dir == default_dir) {
    examine("name", member.name, ".etcd", "default.etcd");
  } else {
    examine("data-dir", member.data_dir, "", default_dir);
  }
  examine("wal-dir", member.wal_dir, "", member.data_dir + "/member/wal");
}

// Requires: no setting names `member.data_dir`, and it holds no store.
void check_unread_data_dirs(const MemberConfig& member, const UnreadSettings& unread,
                            const Surroundings& around) {
  for (const UnreadSetting& each : unread.all()) {
    if (each.directory.empty()) continue;
    MemberConfig meant = member;
    meant.data_dir = meant_path(each.directory, value_of(around.environment, "HOME"));
    if (!around.has_data(meant)) continue;
    refuse(fmt::format(
        "{} has no effect, so the server would create an empty store in {}, and not use its data "
        "in {}. {} To start empty, set data-dir to a new directory",
        each.name, go_quoted(member.data_dir), go_quoted(meant.data_dir), each.advice));
  }
}

ImageStart image_start(const std::vector<std::string>& environment) {
  // Shells export PWD, and container engines do not.
  const bool has_shell = !value_of(environment, "PWD").empty();
  return {.preset = image_data_dir(environment),
          .is_compat = !value_of(environment, "QUORATE_INHERIT_OWNER").empty(),
          .may_expand_preset = has_shell && std::ranges::count(environment, "ETCD_DATA_DIR=") == 0};
}

void check_file_descriptors(std::uint64_t limit, const Log& log) {
  if (limit > kFileDescriptorsReserved) return;
  ConfigError error{kExitRefused,
                    "the limit of open files is too low; raise it with ulimit -n or LimitNOFILE"};
  log.fatal(std::string{error.what()},
            {{"limit", limit}, {"recommended-limit", kFileDescriptorsReserved}});
  error.is_logged = true;
  throw error;
}

// DNS may come up after this server does: like etcd, it tries for half a minute.
ResolveUrl patient(const ResolveUrl& resolve, const Log& log) {
  return [&resolve, &log, tries = 0](const Url& url) mutable {
    constexpr int kTriesMax = 30;
    constexpr std::chrono::seconds kInterval{1};
    auto address = resolve(url);
    while (!address && ++tries < kTriesMax) {
      log.warn("failed to resolve URL Host", {{"url", url.text()},
                                              {"host", url.host()},
                                              {"retry-interval", kInterval},
                                              {"error", address.error().message}});
      std::this_thread::sleep_for(kInterval);
      address = resolve(url);
    }
    return address;
  };
}

// The checks that must pass before any file is created.
void check_against_machine(Config& config, DataState data, const Surroundings& around,
                           const Log& log) {
  check_start(config, log);
  if (data == DataState::present && uses_discovery_service(config)) {
    log.warn("discovery is skipped, because the data directory already names the members");
  }
  if (data == DataState::present) return;  // the data directory defines the members
  if (config.join.is_given()) return check_first_join(config);
  const ResolveUrl resolve = patient(around.resolve, log);
  if (!config.discovery.srv.empty()) {
    auto found = find_initial_cluster(config, around.look_up_service, resolve, log);
    if (!found) refuse("--discovery-srv: " + found.error().message);
    config.cluster.initial_cluster = std::move(*found);
  }
  const Status checked = check_first_start(config, resolve);
  if (!checked) refuse(checked.error().message);
}

}  // namespace

std::string machine_of(const MemberConfig& member, const ClusterConfig& cluster) {
  return member.name + ' ' + join_commas(url_texts(cluster.advertise_peer_urls));
}

Loaded load(const Surroundings& around, const Clock& clock) {
  Loaded to{defaults(), std::make_shared<OutputSink>(clock), {}};
  open_log(to, LogConfig{});  // standard error, until the configuration is read
  const auto say_running = [&] { to.log.info("Running: ", {{"args", loggable(around.args)}}); };
  std::vector<ValueWarning> warnings;
  UnreadSettings unread;
  try {
    warnings = read_values(to, around, unread);
    to.config.member.configured_machine = machine_of(to.config.member, to.config.cluster);
    use_host_name(to.config, around.host_name);
    check(to.config, to.log);
  } catch (ConfigError& error) {
    if (!error.is_reported()) {
      say_running();
      to.log.warn("failed to verify flags", {{"error", error.what()}});
      error.is_logged = to.log.says(LogLevel::warn);
    }
    throw;
  }
  say_running();
  const bool has_default_data_dir = to.config.member.data_dir.empty();
  fill_defaults(to.config, around.default_host, to.log);
  check_file_descriptors(around.file_descriptors_max, to.log);
  check_abandoned_default(to.config.member, around, to.log);
  check_comments(to.config.member, around);
  if (!image_data_dir(around.environment).empty()) {
    read_root_password_variable(to, around);
    to.config.member.data_dir = choose_data_dir(to.config.member, around.container,
                                                image_start(around.environment), to.log);
  }
  const DataState data = around.has_data(to.config.member) ? DataState::present : DataState::none;
  if (has_default_data_dir && data == DataState::none) {
    check_unread_data_dirs(to.config.member, unread, around);
  }
  say_what_begins(to.config, data, to.log);
  try {
    refuse_grave(warnings, data);
    check_against_machine(to.config, data, around, to.log);
  } catch (ConfigError& error) {
    to.log.fatal("discovery failed", {{"error", error.what()}});
    error.is_logged = true;
    throw;
  }
  to.config.auth.ignored = find_ignored_protection(to.config, unread, to.log);
  to.config.cluster.awaits_restore =
      !is_switched_off(value_of(around.environment, "ETCD_START_FROM_SNAPSHOT"));
  say_settings(to.config, data, to.log);
  return to;
}

}  // namespace quorate::config
