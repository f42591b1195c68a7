// A file in the data directory which proves that a registered member has never run.
//
// A registration looks the same whether its member was interrupted while it waited, or has voted
// and then lost its disk. The first must go on, and the second must not. So the order is:
//
//   write the ticket -> register -> wait -> create the WAL -> remove the ticket -> vote
//
// A lost disk takes the ticket with it.
#pragma once

#include <filesystem>
#include <string>

#include "common/fs/disk.h"

namespace quorate::discovery {

class Ticket {
 public:
  // The disk must outlive the ticket.
  Ticket(Disk& disk, const std::filesystem::path& member_dir)
      : disk_{disk}, path_{member_dir / "discovery-ticket"} {}

  // `id` is the member's id, which depends on the token and the peer URLs.
  [[nodiscard]] bool is_for(const std::string& id) const;
  // Both are durable when they return. write() requires that the directory exists.
  Status write(const std::string& id) const;
  Status remove() const;

 private:
  [[nodiscard]] Status explained(const char* verb, const Status& done) const;

  Disk& disk_;
  std::filesystem::path path_;
};

}  // namespace quorate::discovery
