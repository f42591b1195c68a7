# The files that `meson install` installs besides the programs, in Debian's locations.
installed = [quorate, quoratectl, wal_dump]

foreach page, program : {
  'quorate.1' : print_server_manual,
  'quoratectl.1' : print_ctl_manual,
  # Debian's later etcd packages own the name etcdutl.1.
  'quoratectl-etcdutl.1' : [print_ctl_manual, 'etcdutl'],
}
  installed += custom_target(
    page,
    output : page,
    command : program,
    capture : true,
    install : true,
    install_dir : get_option('mandir') / 'man1',
  )
endforeach

datadir = get_option('datadir')
foreach shell, place : {
  'bash' : ['quoratectl', datadir / 'bash-completion/completions'],
  'fish' : ['quoratectl.fish', datadir / 'fish/vendor_completions.d'],
}
  installed += custom_target(
    shell + '_completion',
    output : place[0],
    command : [quoratectl, 'completion', shell],
    capture : true,
    install : true,
    install_dir : place[1],
  )
endforeach

# Errors and alerts name the manual's pages as docs/PAGE.md.
install_subdir(meson.project_source_root() / 'docs', install_dir : datadir / 'doc/quorate')
install_data(meson.project_source_root() / 'README.md', install_dir : datadir / 'doc/quorate')

prefix = get_option('prefix')
# Debian 12 looks for the units of its packages in /lib, not in /usr/lib.
unit_dir = (prefix == '/usr' ? '/' : prefix) / 'lib/systemd/system'
configure_file(
  input : 'quorate.service.in',
  output : 'quorate.service',
  configuration : {
    'bindir' : prefix / get_option('bindir'),
    'sysconfdir' : prefix / get_option('sysconfdir'),
  },
  install_dir : unit_dir,
)
install_data('quorate.sysusers', rename : 'quorate.conf', install_dir : prefix / 'lib/sysusers.d')
meson.add_install_script(
  'install_settings.sh', files('quorate.default'),
  prefix / get_option('sysconfdir') / 'default/quorate',
)

# Builds only the installed files. scripts/package uses this target.
alias_target('installed', installed)
