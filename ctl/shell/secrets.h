// Keeps passwords and tokens out of messages and `ps`, and data out of files that seem encrypted.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ctl/shell/failure.h"

namespace quorate::ctl {

// without_password() for each endpoint of a list. Joins the parts of a password that has commas.
[[nodiscard]] std::vector<std::string> without_passwords(const std::vector<std::string>& items);

// The value of a flag or of a variable, with *** in place of a password or token. The name need not
// be a known one: a misspelled ETCDCTL_PASSWD holds a password too.
[[nodiscard]] std::string without_secret(std::string_view name, const std::string& value);

// The same for each word of a command line of v2 or v3. The line is not parsed, because it may be
// invalid. So this may hide more than the secrets, as in `put user add a:b`.
[[nodiscard]] std::vector<std::string> without_secrets(const std::vector<std::string>& words);

// The same for a parser's error, which may quote one of `words`, such as -uroot:password.
[[nodiscard]] std::string without_secrets_of(const std::vector<std::string>& words,
                                             std::string error);

// The password of --password-file: the first line, trimmed as at a prompt.
Outcome<std::string> read_password_file(const std::string& path);
// The refusal of --password-file beside another password.
[[nodiscard]] Failure two_passwords();

// Why `endpoint` gets no password although the operator has named it.
[[nodiscard]] std::string tls_contradiction_text(const std::string& endpoint);

// Call before writing unencrypted data to `path`. Fails if the name ends in .age, .gpg or the like,
// and adds `advice`. A pipe may have any name, because its reader may encrypt.
Outcome<> check_plain_name(const std::string& path, std::string_view advice);

}  // namespace quorate::ctl
