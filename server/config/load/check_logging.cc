#include <algorithm>

#include <fmt/format.h>

#include "common/json/reader.h"
#include "common/log/log_sink.h"
#include "common/text/go_text.h"
#include "server/config/config_error.h"
#include "server/config/load/check.h"

namespace quorate::config {
namespace {

bool is_file(const std::string& output) {
  return output != "default" && output != "stderr" && output != "stdout";
}

void check_outputs(const LogConfig& log) {
  const auto& outputs = log.outputs;
  if (outputs.size() > 1 && std::find(outputs.begin(), outputs.end(), "default") != outputs.end()) {
    refuse("--log-outputs cannot combine default with other outputs; write stderr instead");
  }
  if (!log.enable_rotation) return;
  const auto files = std::count_if(outputs.begin(), outputs.end(), is_file);
  if (files > 1 || (outputs.size() == 1 && files == 0)) {
    refuse("--enable-log-rotation rotates one file; name exactly one in --log-outputs");
  }
}

template <class T>
void take(const json::Value& object, std::string_view key, T& to) {
  if (object[key].is_null_or_missing()) return;
  const auto value = object[key].as<T>();
  const char* const wanted = std::same_as<T, bool> ? "true or false" : "a whole number";
  if (!value) refuse(fmt::format("--log-rotation-config-json: {} must be {}", key, wanted));
  to = *value;
}

LogRotation parse_rotation(const std::string& text) {
  const auto object = json::Value::parse(text);
  if (!object.exists()) {
    refuse("--log-rotation-config-json: " + go_quoted(text) + " is not valid JSON");
  }
  if (!object.is_object()) refuse("--log-rotation-config-json must be a JSON object");
  LogRotation rotation;
  take(object, "maxsize", rotation.max_megabytes);
  take(object, "maxage", rotation.max_days);
  take(object, "maxbackups", rotation.max_backups);
  take(object, "localtime", rotation.is_local_time);
  take(object, "compress", rotation.is_compressed);
  // 0 is the default size, as for etcd. Larger numbers than these mean "never" anyway.
  if (rotation.max_megabytes == 0) rotation.max_megabytes = LogRotation{}.max_megabytes;
  rotation.max_megabytes = std::min(rotation.max_megabytes, std::uint64_t{1} << 40);
  rotation.max_days = std::min(rotation.max_days, std::uint64_t{100'000});
  return rotation;
}

}  // namespace

void check_logging(LogConfig& log) {
  if (log.logger != "zap") refuse("--logger cannot be " + go_quoted(log.logger) + "; omit it");
  check_outputs(log);
  if (log.enable_rotation) log.rotation = parse_rotation(log.rotation_json);
  const auto level = parse_log_level(log.level_name);
  if (!level) {
    const std::string text =
        "--log-level cannot be " + go_quoted(log.level_name) + "; " + level.error().message;
    ConfigError error{kExitSyntax, text};
    error.err = text + "\n";
    throw error;
  }
  log.level = log.debug ? LogLevel::debug : *level;
  if (log.format_name != "json" && log.format_name != "console") {
    refuse("--log-format cannot be " + go_quoted(log.format_name) + "; write json or console");
  }
  log.format = log.format_name == "json" ? LogFormat::json : LogFormat::console;
}

}  // namespace quorate::config
