// --from-file and its companions, and the way from a command line to its sources.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "ctl/browse/backup/backup_source.h"
#include "ctl/browse/read/store.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::browse {

// A run has a server, a backup, or both.
struct Sources {
  std::unique_ptr<v3::Client> client;
  std::unique_ptr<Store> server;
  std::unique_ptr<BackupSource> backup;

  // The source that the command line has named.
  [[nodiscard]] Source& named() const { return backup ? static_cast<Source&>(*backup) : *server; }
};

// What a command does with the server when it reads a backup.
enum class ServerUse : std::uint8_t { none, reads, writes };

class SourceFlags {
 public:
  // Without this call, the source is always the server. The set must outlive this object.
  void add_to(FlagSet& flags);
  [[nodiscard]] bool has_backup() const { return !options_.argument.empty(); }

  // Refuses the flags that do not apply. Call it before the context's client_config().
  Outcome<> prepare(v3::Context& context, ServerUse use = ServerUse::none);
  // Connects if the run needs a server, and lets `times` read the clock. If the run has both
  // sources, only the first of `times` is for the backup.
  using Connect = FunctionRef<Outcome<std::unique_ptr<v3::Client>>()>;
  Outcome<Sources> open(v3::Context& context, const std::vector<v3::TimeFlag*>& times,
                        Connect connect) const;

 private:
  [[nodiscard]] bool has(const std::string& flag) const;

  const FlagSet* flags_ = nullptr;
  offline::ReaderOptions options_;
  bool needs_server_ = true;
};

}  // namespace quorate::ctl::browse
