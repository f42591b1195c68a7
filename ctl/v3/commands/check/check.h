// Code that `check perf` and `check datascale` share.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "ctl/v3/client/put_load.h"
#include "ctl/v3/commands/check/load_report.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {

enum class LoadSize : std::uint8_t { small, medium, large, very_large };

struct CheckFlags {
  std::string load = "s";
  std::string prefix;
  bool auto_compact = false;
  bool auto_defrag = false;

  void declare(FlagSet& flags, const std::string& what);
  [[nodiscard]] Outcome<LoadSize> size() const;
};

// Connects as many clients as the size needs. Fails with status 3 if there are keys below the
// prefix, because the check would delete them. `advice` is the command that deletes them first.
Outcome<PutLoad::Clients> begin_check(Context& context, const CheckFlags& flags, LoadSize size,
                                      const std::string& advice);
// Fails if the quota has no space for the load.
Outcome<> require_space(Context& context, Client& client, const LoadPlan& plan);
// Deletes the check's keys, then compacts and defragments if the flags ask for that.
Outcome<> clean_up(Context& context, Client& client, const CheckFlags& flags);

[[nodiscard]] std::unique_ptr<Command> make_check_perf();
[[nodiscard]] std::unique_ptr<Command> make_check_datascale();

}  // namespace quorate::ctl::v3
