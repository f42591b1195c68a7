// Who may use a file: its owner, group, mode, ACL and security label.
#pragma once

#include <string>
#include <sys/stat.h>

namespace quorate::ctl {

// True for another user's file or link in a directory such as /tmp. Anybody could have put it there
// to get our data. Linux has the same rule in fs.protected_regular.
[[nodiscard]] bool may_be_planted(const std::string& path, const struct stat& file);

// Gives the open file `to` the access rights and the user's extended attributes of the file at
// `path`. False if some of the rights are lost. Another group never gets those of the old group.
[[nodiscard]] bool copy_access(const std::string& path, const struct stat& from, int to);

}  // namespace quorate::ctl
