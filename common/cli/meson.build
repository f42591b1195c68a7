# Commands and flags, declared and parsed with CLI11.
cli_lib = static_library(
  'cli', 'command.cc', 'man_page.cc', 'respell.cc', 'similar_flags.cc',
  cpp_args : warm_args,
  dependencies : [cli11_dep, common_dep, fmt_dep],
)
cli_dep = declare_dependency(link_with : cli_lib, dependencies : common_dep)
