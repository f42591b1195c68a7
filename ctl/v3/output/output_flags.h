// The flags that say how to print.
#pragma once

#include <iosfwd>
#include <memory>
#include <string>

#include "ctl/shell/flag_set.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::v3 {

struct OutputFlags {
  std::string write_out = "simple";
  bool hex = false;

  // This object must outlive `flags`.
  void declare(FlagSet& flags);
  // Fails if --write-out names an unknown format.
  Outcome<std::unique_ptr<Printer>> printer(std::ostream& out, std::ostream& err) const;
};

}  // namespace quorate::ctl::v3
