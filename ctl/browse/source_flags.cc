#include "ctl/browse/source_flags.h"

namespace quorate::ctl::browse {

void SourceFlags::add_to(FlagSet& flags) {
  flags_ = &flags;
  flags.add("from-file", options_.argument,
            "read a backup: a snapshot, a stopped member, a backup directory or a bucket");
  flags.add("history", options_.history, "the history to read, if the backups have several");
  options_.source.add_to(flags);
}

bool SourceFlags::has(const std::string& flag) const {
  const auto found = flags_ != nullptr ? flags_->find(flag) : std::nullopt;
  return found && found->was_given && !(found->is_bool() && found->text() == "false");
}

Outcome<> SourceFlags::prepare(v3::Context& context, ServerUse use) {
  if (!has_backup()) {
    if (has("from-file")) return bad_args("--from-file needs a name");
    for (const std::string flag : {"history", "identity", "skip-hash-check", "source-wal-dir"}) {
      if (has(flag)) return bad_args("--" + flag + " needs --from-file");
    }
    return {};
  }
  for (const std::string flag : {"show-user", "user-name"}) {
    if (has(flag)) return bad_args("backups do not have the users: omit --" + flag);
  }
  for (const std::string flag : {"consistency", "stream"}) {
    if (has(flag)) return bad_args("--" + flag + " is for a server: omit it with --from-file");
  }
  options_.must_be_certain = use == ServerUse::writes;
  if (options_.must_be_certain && options_.source.skips_hash_check) {
    return bad_args(std::string{"only verified keys are written: omit --skip-hash-check. "} +
                    offline::kUnverifiedAdvice);
  }
  needs_server_ = use != ServerUse::none;
  if (!needs_server_) context.stay_offline();
  return {};
}

Outcome<Sources> SourceFlags::open(v3::Context& context, const std::vector<v3::TimeFlag*>& times,
                                   Connect connect) const {
  if (const auto config = context.client_config(); !config) return config.error();
  Sources sources;
  if (has_backup()) {
    std::string time_flag;
    for (const v3::TimeFlag* each : times) {
      if (time_flag.empty() && each->was_given()) time_flag = each->name();
      if (needs_server_) break;
    }
    sources.backup = std::make_unique<BackupSource>(options_, context.err());
    const auto opened = sources.backup->reader().open(*flags_, time_flag);
    if (!opened) return opened.error();
  }
  if (!needs_server_) {
    for (v3::TimeFlag* each : times) each->read_own_clock();
    return sources;
  }
  auto client = connect();
  if (!client) return client.error();
  sources.client = std::move(*client);
  sources.server = std::make_unique<Store>(*sources.client, context.flags().command_timeout);
  for (v3::TimeFlag* each : times) {
    const auto read = each->read_clock(*sources.client, context.deadline());
    if (!read) return read.error();
  }
  return sources;
}

}  // namespace quorate::ctl::browse
